// report.html: the summary, then one run in detail, then all seeds and the configuration.
import { repaint } from "./charts";
import type { Cell, Note, Report, Run } from "./data";
import { distribution, lostMessages, MEASURES, monitoring, waterfall } from "./details";
import { chooser, type Content, el, folded, hint, notes, section, table } from "./dom";
import { capitalised, counted } from "./format";
import { firstScreen } from "./screen";
import { chartMarks, eventRows, sendsChart, timelineView } from "./timeline";

// This many rows of the summary fit the height that page.css gives it.
const ROWS_IN_SIGHT = 8;

// The words of the text summary, by exit status.
const VERDICTS = new Map([
  [0, "PASS"],
  [1, "FAIL"],
  [4, "INCONCLUSIVE"],
  [130, "INTERRUPTED"],
]);

/** Returns the tables of losses and fixes. A loss has its cause, and a link that shows its timeline. */
function moreTables(report: Report, choose: (index: number) => void): HTMLElement[] {
  return (report.more_tables ?? []).map(({ rows: [header = [], ...rows], links }) => {
    const body = rows.map(([name = "", ...others], i): Content[] => {
      const link = links[i];
      if (link === undefined) return [name, ...others];
      const index = report.cells.findIndex((cell) => cell.id === link.cell);
      const anchor = el("a", { href: "#timeline" }, name);
      anchor.addEventListener("click", () => { choose(index); });
      return [index < 0 ? name : anchor, ...others, link.cause];
    });
    const losses = links.length > 0;
    return el("div", { id: losses ? "losses" : "fixes" }, table(header[0] ?? "", [losses ? [...header, "Cause"] : header, ...body]));
  });
}

function summaryNotes(all: Note[]): HTMLElement[] {
  const main = all.filter(([, , detail]) => detail !== true);
  const whole = el("details", {}, el("summary", {}, "These notes with all details"), ...notes("all-notes", all));
  return [...notes("notes", main), ...(main.length < all.length ? [whole] : [])];
}

/** Returns whether the cell has its own row in the table. */
function hasRow({ table: [, ...rows], cells }: Report, index: number): boolean {
  const sumsUp = index === rows.length - 1 && cells.length > rows.length && cells[index]?.name !== rows[index]?.[0];
  return index < rows.length && !sumsUp;
}

/**
 * Returns the cell to show first: one that failed, then the highest loss, then the longest outage.
 * A report that passes starts with a row of its table.
 */
function firstCell(report: Report): number {
  const harm = (cell: Cell, index: number): number[] => [
    Number(report.status === 0 && hasRow(report, index)),
    Number(cell.verdict !== "pass" && cell.verdict !== "inconclusive"),
    Number(cell.timeline !== undefined),
    Number(Object.keys(cell.changes).length === 0),
    cell.run?.lost ?? 0,
    Number(cell.measures.down.values.includes(-1)),
    cell.measures.down.spread[2],
  ];
  const ranked = report.cells.map((cell, index) => ({ index, harm: harm(cell, index) }));
  ranked.sort((a, b) => a.harm.map((value, i) => (b.harm[i] ?? 0) - value).find((gap) => gap !== 0) ?? 0);
  return ranked[0]?.index ?? 0;
}

function whyNoTimeline(report: Report): string {
  if (!report.world.startsWith("sim")) return "Only a run in the simulator has a timeline.";
  const recorded = report.cells.filter((cell) => cell.timeline).length;
  const fact = recorded === 0 ? "No timelines were recorded." : "This row has no timeline.";
  return `${fact} --timelines or DRYDOCK_TIMELINES sets how many rows get one. An interrupted run has none.`;
}

function runLabel(cell: Cell, seed: string): string {
  const choice = cell.seeds.length > 1 ? `, the worst of ${counted(cell.seeds.length, "run")}` : "";
  return `${cell.name}: seed ${seed}${choice}`;
}

function runVerdict({ verdict, note, lost }: Run): string {
  const allowed = verdict === "pass" && (lost ?? 0) > 0 ? " The run lost messages, which its settings or its drill allow." : "";
  return `Verdict: ${verdict}${note === "" ? "" : ` (${note})`}.${allowed}`;
}

function overview(report: Report, cell: Cell): Content[] {
  if (cell.run === undefined) return [hint("No run of this row has figures.")];
  const caption = el("h2", {}, runLabel(cell, cell.run.seed));
  if (cell.timeline === undefined) return [caption, hint(whyNoTimeline(report))];
  return [caption, sendsChart(cell.run, cell.timeline), hint(chartMarks(cell.timeline))];
}

function cellSections(report: Report, cell: Cell): HTMLElement[] {
  const { run, timeline } = cell;
  if (run === undefined) return [];
  const events = table("Events", [["Time", "Where", "What"], ...eventRows(run, timeline)]);
  const checks = table("Expectations", [["Expectation", "Result over all seeds"], ...cell.checks]);
  const changes = Object.entries(cell.changes).map(([key, value]) => `${key}=${value}`);
  return [
    section(
      "timeline",
      "Timeline",
      el("p", {}, `${runLabel(cell, run.seed)}. ${runVerdict(run)}`),
      ...(changes.length === 0 ? [] : [hint(`This row changes your configuration: ${changes.join(", ")}.`)]),
      ...(timeline === undefined
        ? [hint(whyNoTimeline(report)), events]
        : [timelineView(run, timeline), el("details", {}, el("summary", {}, "Events as a table"), events)]),
      hint("Command for this seed: ", el("code", {}, `${cell.replay} --seed ${run.seed}`)),
    ),
    ...(run.keys?.length ? [section("keys", "Keys that failed a check", table("Keys", [["Check", "Key", "Seen as", "What became of it"], ...run.keys]))] : []),
    ...(report.own_load === false
      ? []
      : [
          section("monitoring", "Monitoring metrics", ...monitoring(run)),
          section("outage", "Stages of the outage", ...waterfall(cell, run)),
          section("lost", "Lost messages", ...lostMessages(cell, run)),
        ]),
    ...(cell.checks.length === 0 ? [] : [section("checks", "Expectations", checks)]),
  ];
}

function seedsSection(cells: Cell[]): HTMLElement {
  const chart = el("div");
  const show = (index: number): void => {
    chart.replaceChildren(...MEASURES.slice(index, index + 1).map((measure) => distribution(cells, measure)));
    repaint(chart);
  };
  show(0);
  const choice = chooser("measure", MEASURES.map((measure) => measure.title), show);
  return section(
    "seeds",
    "All seeds",
    el("div", { class: "tools" }, el("label", { for: "measure" }, "Measure"), choice),
    chart,
    hint("A dot is one run, a larger dot several, and the line is the median. The figures are minimum / median / maximum."),
  );
}

function configurationSection(report: Report): HTMLElement {
  const settings = Object.entries(report.configuration);
  return section(
    "configuration",
    "Configuration and assumptions",
    el("p", {}, `Configuration: ${report.configuration_file}. Behaviour: ${report.behaviour}.`),
    ...(settings.length === 0 ? [] : [table("Settings", [["Setting", "Value"], ...settings])]),
    ...folded("What these settings guarantee", report.promises),
    ...folded("Assumptions", report.assumed),
    ...folded("Not modelled", report.not_modelled),
    ...folded("Warnings", report.remarks),
  );
}

export function showReport(main: HTMLElement, report: Report): void {
  const word = report.word ?? VERDICTS.get(report.status) ?? "ERROR";
  document.title = `${word}: ${report.drill} - Drydock`;
  const chart = el("div", { id: "overview" });
  const details = el("div");
  const radios = report.cells.map(() => el("input", { type: "radio", name: "cell" }));
  const choose = (index: number): void => {
    const cell = report.cells[index];
    if (cell === undefined) return;
    choice.selectedIndex = index;
    radios.forEach((radio, i) => (radio.checked = i === index));
    chart.replaceChildren(...overview(report, cell));
    details.replaceChildren(...cellSections(report, cell));
    repaint(chart);
    repaint(details);
  };
  const choice = chooser("cell", report.cells.map((cell) => cell.name), choose);
  radios.forEach((radio, i) => {
    radio.addEventListener("change", () => { choose(i); });
  });
  const [header = [], ...rows] = report.table;
  const choices = rows.map(([name = "", ...others], i) => {
    const radio = hasRow(report, i) ? radios[i] : undefined;
    return [radio === undefined ? name : el("label", {}, radio, name), ...others];
  });
  const ofSends: Record<string, string> = report.own_load === false ? {} : { monitoring: "Monitoring", outage: "Outage", lost: "Lost messages", seeds: "All seeds" };
  const links = Object.entries({ timeline: "Timeline", ...ofSends, configuration: "Configuration" });
  const diagnoses = table("Symptoms", [["Row", "Seed", "Symptom and cause", "Remedy"], ...report.diagnoses]);

  main.replaceChildren(
    hint(`Drydock ${report.drydock} · ${report.drill} · ${report.world.startsWith("sim") ? "simulated" : "real processes"}`),
    el("h1", {}, el("span", { class: `verdict ${word.toLowerCase().replace(/ /g, "-")}` }, word), ` ${capitalised(report.verdict)}`),
    ...(report.screen ? [firstScreen(report.screen, report.warnings), el("h2", {}, "All faults and fixes")] : []),
    el("p", { id: "heading" }, report.heading),
    ...(report.screen ? [] : notes("warnings", report.warnings)),
    el(
      "div",
      { class: "first" },
      el(
        "div",
        { id: "summary" },
        table("Loss and outage", [header, ...choices]),
        el("p", { class: "hint screen" }, `Select a row to see its worst run.${rows.length > ROWS_IN_SIGHT ? ` Scroll to see all ${rows.length} rows.` : ""}`),
      ),
      chart,
    ),
    ...moreTables(report, choose),
    ...summaryNotes(report.notes),
    el(
      "nav",
      { class: "tools" },
      el("label", { for: "cell" }, "Details of"),
      choice,
      ...links.map(([id, title]) => el("a", { href: `#${id}` }, title)),
    ),
    details,
    ...(report.own_load === false ? [] : [seedsSection(report.cells)]),
    ...(report.diagnoses.length === 0 ? [] : [section("symptoms", "Other symptoms", diagnoses)]),
    configurationSection(report),
  );
  choose(firstCell(report));
}
