// The types of embed.js, and of the messages between a page and an embedded Windtunnel.

/** What every message has. A reply repeats the `id` of its request. */
export interface Envelope {
  windtunnel: 1;
  id?: string | number;
}

export type Theme = "light" | "dark" | "auto";

/** A key of a remote control: Page down or Page up. */
export type Direction = "next" | "previous";

/** Something to show: by its name, as a link from Share, or as the text of a lesson from `base`. */
export type Content =
  | { lesson: string }
  | { talk: string }
  | { challenge: string }
  | { playground: string }
  | { link: string }
  | { markdown: string; base?: string };

/** A message to the frame. Only `getState` always has a reply. */
export type Request = Envelope &
  (
    | { type: "play" }
    | { type: "pause" }
    | { type: "step"; step?: number }
    /** The two keys of a remote control. Their reply is `end` if the presentation has no further step. */
    | { type: Direction }
    | ({ type: "open" } & Content)
    | { type: "theme"; theme: Theme }
    /** The CSS colours of a figure. One that is left out returns to its default. */
    | { type: "colors"; background?: string; accent?: string }
    /** The size and the families of a figure's text, such as `18px Georgia, serif`. */
    | { type: "font"; font?: string }
    | { type: "getState" }
    | { type: "setState"; state: string }
  );

/** Of all tasks of a lesson, or of those with tests: how many were done without a look at the solution. */
export interface Solved {
  solved: number;
  of: number;
}

/** A message from the frame. Steps count from 1. */
export type Report = Envelope &
  /** The frame listens. It says so again, with `started`, when its engine runs. */
  (
    | { type: "ready"; started: boolean; address?: string; hasEditor?: boolean }
    /** A step of a lesson is shown. */
    | { type: "step"; lesson: string; step: number; of: number; title: string }
    /** The learner has answered a question for the first time. */
    | { type: "answered"; lesson: string; step: number; correct: boolean }
    /** The learner is at the end. The score counts first answers, of all the lesson's questions. */
    | {
        type: "completed";
        lesson: string;
        score: { correct: number; of: number };
        tasks: Solved;
        tested: Solved;
        /** The steps with a question or task that the learner has never tried. */
        skipped: number[];
      }
    /** A key has found no further step in the presentation, so a deck should go to another slide. */
    | { type: "end"; direction: Direction }
    /** The height in pixels that suits the frame's width. */
    | { type: "height"; height: number }
    /** What `setState` needs to continue here: at most 4,096 characters, safe in a URL. */
    | {
        type: "state";
        state: string;
        /** A state of a few characters, with only the step and the first answers. It may be empty. */
        progress: string;
      }
    /** A message was refused and has changed nothing, or the frame shows an error. */
    | { type: "error"; message: string }
  );

/** The events of the element. They bubble, and their `detail` is the message. */
export type WindTunnelEventMap = {
  [R in Exclude<Report, { type: "height" }> as `windtunnel-${R["type"]}`]: CustomEvent<R>;
};

/** An attribute that needs no value. Leave it out to turn it off. */
type Flag = true | "";

/** The attributes of the element. One of the first seven, or else a block of code in it, chooses what it shows. */
export interface WindTunnelAttributes {
  playground?: string;
  lesson?: string;
  challenge?: string;
  talk?: string;
  /** A link from Share or Publish. */
  link?: string;
  /** The address of your own file. */
  src?: string;
  /**
   * Shows a playground as a figure, in the colours `--windtunnel-background` and `--windtunnel-accent`. A value
   * names a figure of our chapters.
   */
  figure?: Flag | string;
  /** The pixels to reserve until the element knows its height. */
  "initial-height"?: number | `${number}`;
  /** Without it, the frame follows the page. */
  theme?: Theme;
  /** `none`, or some of `results,sequence,wire,console,program,legend`. */
  panels?: string;
  /** The most characters of a state that the page keeps, up to 190,000. States then have the code too. */
  "max-state"?: number | `${number}`;
  /** Loads the engine at once. */
  start?: "auto";
  /** Opens presentation mode. On the current slide of a deck, it takes Page down and Page up. */
  present?: Flag;
  /** Shows a tick below the lesson when it is completed, which the learner's browser remembers. */
  tick?: Flag;
  /** The frame's name for screen readers. */
  title?: string;
}

/**
 * `<wind-tunnel lesson="a-worker-dies">`, with {@link WindTunnelAttributes}.
 *
 * A `height` in your style sheet wins over its own. Its methods may be called before the frame has loaded.
 */
export interface WindTunnelElement extends HTMLElement {
  play(): void;
  pause(): void;
  /** Goes to a step of the lesson; without one, to the next moment. */
  step(step?: number): void;
  /** Do what Page down and Page up do in a presentation. */
  next(): void;
  previous(): void;
  open(content: Content): void;
  /** Sets the attribute `theme`. */
  setTheme(theme: Theme): void;
  getState(): Promise<string>;
  /** Continues from a state of the same lesson or playground. An empty one begins anew. */
  setState(state: string): void;
}

/** The element's own attributes, and those that a JSX library allows on a `<div>`. */
type Props<Elements> = WindTunnelAttributes &
  (Elements extends { div: infer Common } ? Omit<Common, "ref"> : unknown) & {
    ref?: { current: WindTunnelElement | null } | ((element: WindTunnelElement | null) => void);
  };

declare module "react" {
  namespace JSX {
    interface IntrinsicElements {
      "wind-tunnel": Props<IntrinsicElements>;
    }
  }
}

declare global {
  namespace JSX {
    interface IntrinsicElements {
      "wind-tunnel": Props<IntrinsicElements>;
    }
  }
  interface HTMLElementTagNameMap {
    "wind-tunnel": WindTunnelElement;
  }
  interface GlobalEventHandlersEventMap extends WindTunnelEventMap {}
}
