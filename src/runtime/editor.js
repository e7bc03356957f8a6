// The editor for programs: CodeMirror 6 in a shadow root, where its style sheets are constructed ones, which
// the page's policy allows. Its colours are the page's tokens, so it follows the theme by itself.

import { defaultKeymap, history, historyKeymap, indentLess, indentMore } from "@codemirror/commands";
import { javascript } from "@codemirror/lang-javascript";
import { python } from "@codemirror/lang-python";
import {
  bracketMatching,
  HighlightStyle,
  indentOnInput,
  indentUnit,
  syntaxHighlighting,
} from "@codemirror/language";
import { Compartment, EditorState, RangeSet, StateEffect, StateField } from "@codemirror/state";
import {
  Decoration,
  EditorView,
  GutterMarker,
  gutterLineClass,
  keymap,
  lineNumbers,
  placeholder,
} from "@codemirror/view";
import { tags } from "@lezer/highlight";

/** @import { StateEffectType } from "@codemirror/state" */
/** @import { Command } from "@codemirror/view" */
/** @import { LanguageName } from "./types.js" */

const LANGUAGES = {
  python: () => [python(), indentUnit.of("    ")],
  javascript: () => [javascript(), indentUnit.of("  ")],
};

/** The kinds of marks, the most important one last. Each has a sign, so that colour is not all. */
const MARKS = {
  waiting: { colour: "var(--deliver)", sign: "▸" },
  source: { colour: "var(--publish)", sign: "●" },
  error: { colour: "var(--fault)", sign: "×" },
};

const highlighting = HighlightStyle.define([
  { tag: tags.keyword, color: "var(--replicate)" },
  { tag: [tags.string, tags.regexp], color: "var(--ack)" },
  { tag: [tags.number, tags.bool, tags.null], color: "var(--mirror)" },
  { tag: [tags.function(tags.variableName), tags.function(tags.propertyName)], color: "var(--publish)" },
  { tag: tags.comment, color: "var(--muted)", fontStyle: "italic" },
]);

const markStyles = Object.entries(MARKS).flatMap(([kind, { colour, sign }]) => [
  // So pale that every colour of the code keeps its contrast.
  [`.cm-line.${kind}`, { background: `color-mix(in srgb, ${colour} 9%, var(--panel))` }],
  [`.cm-gutterElement.${kind}`, { background: colour, color: "var(--on-mark)" }],
  [`.cm-gutterElement.${kind}::before`, { content: `"${sign}"`, position: "absolute", left: "4px" }],
]);

const theme = EditorView.theme({
  "&": { height: "100%", maxHeight: "inherit", background: "var(--panel)", color: "var(--text)" },
  // The page draws the ring around the host, where the gutter cannot cover it.
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { font: "inherit" },
  ".cm-content": { caretColor: "var(--text)", padding: "var(--space-3) 0" },
  ".cm-gutters": { border: "0", background: "var(--panel)", color: "var(--faint)" },
  ".cm-lineNumbers .cm-gutterElement": { minWidth: "38px", padding: "0 6px 0 14px" },
  ".cm-placeholder": { color: "var(--faint)" },
  "&.cm-focused .cm-matchingBracket": { background: "none", outline: "1px solid var(--edge)" },
  "&.cm-focused .cm-nonmatchingBracket": { background: "none" },
  ...Object.fromEntries(markStyles),
});

class LineClass extends GutterMarker {
  /** @param {string} name */
  constructor(name) {
    super();
    this.elementClass = name;
  }
}

/** @typedef {{ from: number, kind: string }} MarkedLine */

/** @type {StateEffectType<MarkedLine[]>} */
const showMarks = StateEffect.define();

/** The marked lines, in their order. A change of the text removes them. */
const markedLines = StateField.define({
  /** @returns {MarkedLine[]} */
  create: () => [],
  update: (marked, { effects, docChanged }) =>
    effects.find((effect) => effect.is(showMarks))?.value ?? (docChanged ? [] : marked),
  provide: (field) => [
    EditorView.decorations.from(field, (marked) =>
      RangeSet.of(marked.map(({ from, kind }) => Decoration.line({ class: kind }).range(from))),
    ),
    gutterLineClass.from(field, (marked) =>
      RangeSet.of(marked.map(({ from, kind }) => new LineClass(kind).range(from))),
    ),
  ],
});

/** Lets Tab indent once the user works in the text. On arrival and after Escape, it moves the focus on. */
function tabKey() {
  let indents = false;
  const watch = EditorView.domEventObservers({
    blur: () => {
      indents = false;
    },
    click: () => {
      indents = true;
    },
    keydown: ({ key }) => {
      if (!["Tab", "Shift"].includes(key)) indents = key !== "Escape";
    },
  });
  /** @type {(command: Command) => Command} */
  const when = (command) => (view) => indents && command(view);
  return [watch, keymap.of([{ key: "Tab", run: when(indentMore), shift: when(indentLess) }])];
}

/**
 * Puts an editor into an element, which it fills.
 *
 * @param {HTMLElement} host
 * @param {string} label Its name for screen readers.
 * @param {string} hint The text that it shows while it is empty.
 * @param {(code: string, isPasted: boolean) => void} onChange Called when the user has changed the code.
 * @param {() => void} onRun Called for Ctrl+Enter.
 */
export function createEditor(host, label, hint, onChange, onRun) {
  const root = host.attachShadow({ mode: "open" });
  const syntax = new Compartment();
  /** @type {{ file?: string, language?: LanguageName }} */
  let shown = {};
  const run = () => {
    onRun();
    return true;
  };
  const extensions = [
    lineNumbers(),
    // Otherwise a pasted long line scrolls the beginnings of all lines out of view.
    EditorView.lineWrapping,
    history(),
    indentOnInput(),
    bracketMatching(),
    syntaxHighlighting(highlighting),
    placeholder(hint),
    theme,
    markedLines,
    tabKey(),
    keymap.of([{ key: "Mod-Enter", run }, { key: "Ctrl-Enter", run }, ...defaultKeymap, ...historyKeymap]),
    EditorView.contentAttributes.of({
      "aria-label": label,
      "aria-description": "Control+Enter runs the code. Escape, then Tab, leaves the editor.",
      tabindex: "0",
    }),
    // The page takes dropped files: CodeMirror would insert any of them as text.
    EditorView.domEventHandlers({ drop: (event) => Boolean(event.dataTransfer?.files.length) }),
    EditorView.updateListener.of(({ docChanged, state, transactions }) => {
      if (!docChanged || transactions.some((one) => one.isUserEvent("page"))) return;
      onChange(
        state.doc.toString(),
        transactions.some((one) => one.isUserEvent("input.paste")),
      );
    }),
  ];
  /** @type {(doc: string, language: LanguageName) => EditorState} */
  const stateOf = (doc, language) =>
    EditorState.create({ doc, extensions: [extensions, syntax.of(LANGUAGES[language]())] });
  const view = new EditorView({ parent: root, root });
  // Outside the shadow root, typed keys seem to come from the host, and would count as shortcuts.
  host.addEventListener("keydown", (event) => event.stopPropagation());

  return {
    /**
     * Shows code. Undo leads back to the code before it, unless that was another `file`.
     * @param {string} file
     * @param {string} code
     * @param {LanguageName} language
     */
    show(file, code, language) {
      if (file !== shown.file) {
        view.setState(stateOf(code, language));
      } else if (language !== shown.language) {
        view.dispatch({ effects: syntax.reconfigure(LANGUAGES[language]()) });
      }
      shown = { file, language };
      if (view.state.doc.eq(view.state.toText(code))) return;
      view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: code }, userEvent: "page" });
    },

    /**
     * Marks lines, which count from 1, and scrolls to the most important one. Any may be undefined.
     * @param {number} [waiting]
     * @param {number} [source]
     * @param {number} [error]
     */
    mark(waiting, source, error) {
      const { doc } = view.state;
      const marks = Object.entries({ waiting, source, error }).flatMap(([kind, line = 0]) =>
        line >= 1 && line <= doc.lines ? [{ from: doc.line(line).from, kind }] : [],
      );
      const marked = [...new Map(marks.map((mark) => [mark.from, mark])).values()];
      const scroll = marks.slice(-1).map(({ from }) => EditorView.scrollIntoView(from, { yMargin: 24 }));
      view.dispatch({ effects: [showMarks.of(marked.sort((a, b) => a.from - b.from)), ...scroll] });
    },

    focus: () => view.focus(),
    destroy: () => view.destroy(),
  };
}
