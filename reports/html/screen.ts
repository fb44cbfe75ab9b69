// The main job's first screen: the losses, and then the steps against them.
import type { Note, Rows, Screen } from "./data";
import { el, hint, notes, table } from "./dom";

function rows(label: string, all: Rows): HTMLElement[] {
  return all.length === 0 ? [] : [table(label, all)];
}

/** A line must not break at the hyphens of an option, so each word is an element. */
function command(label: string, text: string): HTMLElement[] {
  const words = text.split(" ").flatMap((word) => [" ", el("span", {}, word)]);
  return [el("dt", {}, label), el("dd", {}, el("code", {}, ...words.slice(1)))];
}

function step({ label, instruction, settings, effects, command: apply }: Screen["steps"][number]): HTMLElement {
  return el(
    "dl",
    { class: "step" },
    el("dt", {}, label),
    el("dd", {}, instruction, ...(settings.length === 0 ? [] : [el("pre", {}, settings.join("\n"))])),
    ...effects.flatMap(([name, text]) => [el("dt", {}, name), el("dd", {}, text)]),
    ...command("Apply", apply),
  );
}

export function firstScreen(screen: Screen, warnings: Note[]): HTMLElement {
  return el(
    "section",
    { id: "answer", "aria-label": "The answer" },
    el("p", {}, screen.heading),
    ...notes("warnings", warnings),
    ...rows("Faults and their losses", screen.table),
    ...notes("findings", screen.findings),
    el("div", { class: "pairs" }, ...screen.steps.map(step)),
    ...rows("Runs on RocketMQ's jars", screen.jar_table),
    ...notes("answer-notes", screen.notes),
    ...(screen.replay === "" ? [] : [el("dl", {}, ...command("Replay", screen.replay))]),
    ...screen.footnotes.map((text) => hint(text)),
  );
}
