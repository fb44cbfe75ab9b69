// The lines that the programs of a drill have printed during the visible part of a timeline.
import type { Timeline } from "./data";
import { el, hint, table } from "./dom";
import { counted } from "./format";

const LINES_SHOWN = 300;

export function outputView(timeline: Timeline, [from, to]: [number, number]): HTMLElement[] {
  if (timeline.output === undefined) return [];
  const lines = timeline.output.filter(([at]) => at >= from && at <= to);
  const rows = lines.slice(0, LINES_SHOWN).map(([at, program, text]) => [`${(at / 1e9).toFixed(3)} s`, program, text]);
  const more = lines.length > LINES_SHOWN ? `Zoom in to see the other ${counted(lines.length - LINES_SHOWN, "line")}. ` : "";
  const omitted = timeline.omitted_lines === undefined ? "" : `The page leaves out ${counted(timeline.omitted_lines, "line")}. `;
  return [
    el("p", { class: "legend" }, el("strong", {}, "Output of the programs")),
    el("div", { id: "output" }, table("Output of the programs", [["Time", "Program", "Line"], ...rows])),
    hint(`${more}${omitted}The folder program-logs has all lines.`),
  ];
}
