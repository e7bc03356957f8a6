// A course page in TypeScript. It is only compiled, never run.

import type { Report, Request } from "../../src/js/embed.js";

const lesson = document.createElement("wind-tunnel");
lesson.open({ lesson: "a-worker-dies" });
lesson.step(2);
lesson.setTheme("dark");
lesson.getState().then((state) => lesson.setState(state));

lesson.addEventListener("windtunnel-step", ({ detail }) => {
  document.title = `${detail.step.toFixed()} of ${detail.of.toFixed()}: ${detail.title.trim()}`;
  // @ts-expect-error: only the end has a score.
  detail.score;
});
// The events bubble.
document.addEventListener("windtunnel-completed", ({ detail }) => detail.score.correct / detail.score.of);

// @ts-expect-error: there is no such theme.
lesson.setTheme("blue");

addEventListener("message", ({ source, data }: MessageEvent<Report>) => {
  if (data.type !== "ready" || data.started) return;
  source?.postMessage({ windtunnel: 1, type: "step", step: 2, id: 1 } satisfies Request);
});

// @ts-expect-error: the state is missing.
const _incomplete: Request = { windtunnel: 1, type: "setState" };

// What a JSX library declares.
declare global {
  namespace JSX {
    interface IntrinsicElements {
      div: { className?: string };
    }
  }
}

<wind-tunnel figure playground="mirror" initial-height={420} className="wide" />;
// @ts-expect-error: there is no such attribute.
<wind-tunnel playgrund="mirror" />;
