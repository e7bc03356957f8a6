// Turns a fragment into a function that shares its variables with the other fragments. Each line stays a
// line, so that errors name the user's own.

import { parse } from "acorn";
import { simple as walk } from "acorn-walk";
import { analyze } from "eslint-scope";

/** The name under which compiled code finds the hooks of its notebook. */
const HOOKS = "$windtunnel";
/** The lines that compiled code has before the user's. */
export const HEADER_LINES = 1;
/** The methods of a connection that only the older client has. */
const OLDER_METHODS = ["jetstream", "jetstreamManager"];

/** Returns the name of a fragment in stack traces. */
const fileName = (fragment) => `fragment-${fragment}.js`;

/** Returns the syntax tree of a fragment. Throws Acorn's SyntaxError, which has `loc` and `pos`. */
function parseFragment(code) {
  const options = { allowReturnOutsideFunction: true, locations: true, ranges: true };
  return parse(code, { ecmaVersion: "latest", sourceType: "module", ...options });
}

/** Returns the changes that make a function's body of a module, as `[start, end, text]`. */
function editsFor(tree, code) {
  const edits = [];
  const insert = (at, text) => edits.push([at, at, text]);

  function replace(start, end, text) {
    edits.push([start, end, text + "\n".repeat(code.slice(start, end).split("\n").length - 1)]);
  }

  function unexport({ start, end, declaration }) {
    if (!declaration) return replace(start, end, ";");
    const isDeclaration = declaration.type.endsWith("Declaration") && declaration.id !== null;
    if (isDeclaration) return replace(start, declaration.start, ";");
    replace(start, declaration.start, ";void (");
    replace(declaration.end, end, ");");
  }

  if (code.startsWith("#!")) replace(0, 2, "//");
  // The fragment lasts as long as a last call such as `main()`, and fails with it.
  const last = tree.body.at(-1);
  if (last?.expression?.type === "CallExpression") insert(last.start, "return ");
  walk(tree, {
    ImportDeclaration: ({ start, end }) => replace(start, end, ";"),
    ExportAllDeclaration: unexport,
    ExportNamedDeclaration: unexport,
    ExportDefaultDeclaration: unexport,
    ImportExpression: ({ start }) => replace(start, start + "import".length, `${HOOKS}.import`),
    MetaProperty: ({ start, end, meta }) => meta.name === "import" && replace(start, end, `${HOOKS}.meta`),
    AwaitExpression({ argument, loc }) {
      insert(argument.start, ` ${HOOKS}.trace(${loc.start.line}, (`);
      insert(argument.end, "))");
    },
  });
  return edits.sort(([start, end], [otherStart, otherEnd]) => start - otherStart || end - otherEnd);
}

function applyEdits(code, edits) {
  let [result, position] = ["", 0];
  for (const [start, end, text] of edits) {
    result += code.slice(position, start) + text;
    position = end;
  }
  return result + code.slice(position);
}

/** Returns the imports as `{ from, line, names }`. A name is `{ local, imported, isUsed }`; "*" is all. */
function importsOf(tree, scope) {
  const nameOf = ({ type, local, imported }) => ({
    local: local.name,
    imported: imported?.name ?? imported?.value ?? (type === "ImportDefaultSpecifier" ? "default" : "*"),
    isUsed: scope.set.get(local.name).references.length > 0,
  });
  return tree.body
    .filter(({ type }) => type === "ImportDeclaration")
    .map(({ source, loc, specifiers }) => ({
      from: source.value,
      line: loc.start.line,
      names: specifiers.map(nameOf),
    }));
}

/** Returns the names that the code reads before it has given them a value. */
function freeNames(scope) {
  const firstUses = new Map(scope.through.toReversed().map((use) => [use.identifier.name, use]));
  return new Set([...firstUses].filter(([, use]) => use.isRead()).map(([name]) => name));
}

/** Returns whether the code treats a connection as the older client does. */
function usesOlderApi(tree) {
  let isOlder = false;
  walk(tree, {
    MemberExpression({ object, property }) {
      isOlder ||= object.name === "nc" && OLDER_METHODS.includes(property.name);
      isOlder ||= object.name === "js" && ["views", "subscribe", "pullSubscribe"].includes(property.name);
    },
  });
  return isOlder;
}

/** Returns a function that nothing calls as `{ name, parameters }`, if the code only defines things. */
function idleFunction(tree, scope) {
  const isDefinition = ({ type, expression }) =>
    type.endsWith("Declaration") || type === "EmptyStatement" || expression?.type === "Literal";
  if (!tree.body.every(isDefinition)) return undefined;
  const idle = scope.variables.flatMap(({ name, defs: [{ node }], references }) => {
    const { params } = node.init ?? node;
    const isCalled = references.some((reference) => reference.isRead());
    return params && !isCalled ? [{ name, parameters: params.map((parameter) => parameter.name) }] : [];
  });
  return idle.find(({ name }) => name === "main") ?? idle.at(-1);
}

/**
 * Compiles a fragment. Returns what its notebook must know of it, and `run(scope, hooks)`.
 *
 * `run` looks up in `scope` the names that the fragment does not declare. First it passes accessors for those
 * that it declares to `hooks.share`. It passes what it awaits through `hooks.trace(line, value)`, and finds
 * `import()` and `import.meta` in `hooks.import` and `hooks.meta`.
 */
export function compile(code, fragment) {
  const tree = parseFragment(code);
  const scope = analyze(tree, { ecmaVersion: 2025, sourceType: "module" }).globalScope.childScopes[0];
  const accessors = scope.variables
    .filter(({ defs }) => defs[0].type !== "ImportBinding")
    .map(({ name }) => `get ${name}() { return ${name} }, set ${name}(_${name}) { ${name} = _${name} }`);
  // `with` is the one way to give code variables that come and go, without making them global.
  const source = [
    `(function (${HOOKS}) { with (this) return async () => { ${HOOKS}.share({ ${accessors} });`,
    applyEdits(code, editsFor(tree, code)),
    "} })",
    `//# sourceURL=${fileName(fragment)}`,
  ];
  return {
    imports: importsOf(tree, scope),
    free: freeNames(scope),
    usesOlderApi: usesOlderApi(tree),
    idle: idleFunction(tree, scope),
    run: (names, hooks) => globalThis.eval(source.join("\n")).call(names, hooks)(),
  };
}
