// The page of one run of a user's own programs.
import type { OwnRun } from "./data";
import { el, hint, section, table } from "./dom";
import { counted } from "./format";
import { timelineView } from "./timeline";

export function showOwnRun(main: HTMLElement, run: OwnRun): void {
  document.title = `${run.word}: one run - Drydock`;
  const rows = run.log.map(([at, source, text]) => [`${(at / 1e9).toFixed(6)} s`, source, text]);
  const omitted = run.omitted === 0 ? [] : [hint(`The page leaves out ${counted(run.omitted, "earlier line")}.`)];
  main.replaceChildren(
    el("h1", {}, el("span", { class: `verdict ${run.word.toLowerCase()}` }, run.word), ` ${run.message}`),
    section("timeline", "Timeline", timelineView(run, run.timeline)),
    section("plan", "Plan", hint("Pass it to replay() to repeat this run."), el("pre", {}, run.plan)),
    section("log", "Log", ...omitted, table("Log", [["Time", "Source", "Line"], ...rows])),
  );
}
