// One run over time: lanes of states and panels of measurements, on one time axis.
import { axisLeft } from "d3-axis";
import { brushSelection, brushX } from "d3-brush";
import { scaleLinear, scaleLog } from "d3-scale";
import { clientPoint } from "d3-selection";
import { area, line } from "d3-shape";

import { bar, bottomAxis, canvas, figure, fits, repaint, ROW_HEIGHT, rowText } from "./charts";
import type { Format, Group, Scale, Svg } from "./charts";
import type { Fault, Lane, Series, Timeline } from "./data";
import { button, el, hint } from "./dom";
import { bytes, count, moment, roundDuration } from "./format";
import { outputView } from "./output";

/** The part of a run that the charts need besides its timeline. */
interface Run {
  faults: Fault[];
}
/** A range of time, in nanoseconds. */
type Span = [from: number, to: number];
type Interval = [...Span, value: number];
/** Shows the values at a time in a legend, or removes them. */
type Readout = (ns: number | null) => void;

const RIGHT_MARGIN = 24;
const SHORTEST_SPAN_NS = 1e6;
// A rate over very short intervals is mostly noise, so steps are merged down to this many.
const RATE_POINTS = 160;
const COLOURS = 6;
const PEAK_LABEL_WIDTH = 80;

// `unit` converts a recorded value to what `format` takes.
const PANELS: Record<Series["kind"], { title: string; unit: number; format: Format }> = {
  sends: { title: "Sends per second", unit: 1, format: (rate) => count(Number(rate.toPrecision(4))) },
  keys: { title: "New keys per second", unit: 1, format: (rate) => count(Number(rate.toPrecision(4))) },
  latency: { title: "Latency of acked sends", unit: 1000, format: roundDuration },
  waiting: { title: "Unanswered sends, peak", unit: 1, format: count },
  lag: { title: "Replication lag, peak", unit: 1, format: bytes },
  unflushed: { title: "Unflushed CommitLog, peak", unit: 1, format: bytes },
  dirty: { title: "Dirty pages, peak", unit: 1024, format: bytes },
  queue: { title: "Disk queue, mean length", unit: 0.001, format: count },
};
const SEND_NAMES: Record<string, string> = { failed: "failed or timed out", lost: "acked, then lost" };
const LANE_PREFIXES: Record<Lane["kind"], string> = {
  host: "Host ",
  broker: "Broker ",
  "sync-state-set": "SyncStateSet of ",
  reservation: "Reservation of ",
  process: "",
  program: "Program ",
  state: "State of ",
  routes: "Routes in ",
  destination: "Route of ",
};
const STATE_STYLES = new Map([
  ["master", "master"],
  ["slave", "slave"],
  ["up", "up"],
  ["running", "slave"],
  ["finished", "up"],
  ["not started", "up"],
  ["starting", "busy"],
  ["stopping", "busy"],
  ["paused", "busy"],
]);

function fired(run: Run): Fault[] {
  return run.faults.filter((fault) => fault.began_ns >= 0);
}

function sendsNamed(timeline: Timeline, name: string): number[] {
  return timeline.series.find((series) => series.kind === "sends" && series.name === name)?.values ?? [];
}

/** Returns the time from which the load ran only for the timeline, or null if it did not. */
function prolongedFrom(timeline: Timeline): number | null {
  const step = sendsNamed(timeline, "added").findIndex((value) => value > 0);
  return step < 0 ? null : step * timeline.step_ns;
}

/** Explains the marks in the charts of a timeline. */
export function chartMarks(timeline: Timeline): string {
  const prolonged = " After the dashed line, the load ran only for the charts; no figure includes it.";
  return `A fault is active in the shaded area.${prolongedFrom(timeline) === null ? "" : prolonged}`;
}

function wholeSpan(run: Run, timeline: Timeline): Span {
  const from = Math.min(timeline.load_ns, ...fired(run).map((fault) => fault.began_ns));
  return [from, Math.max(timeline.end_ns, from + SHORTEST_SPAN_NS)];
}

function timeScale(span: Span, left: number, width: number): Scale {
  return scaleLinear().domain(span).range([left, width - RIGHT_MARGIN]).clamp(true);
}

function timeAxis(svg: Svg, x: Scale, y: number): void {
  bottomAxis(svg, x, y, (ns) => `${Number((ns / 1e9).toFixed(6))} s`);
}

/** Returns the part of the span that a fault covers, or null. A fault that never ended lasts. */
function visiblePart(fault: Fault, [from, to]: Span): Span | null {
  const end = fault.ended_ns >= 0 ? fault.ended_ns : fault.breaks ? Infinity : fault.began_ns;
  return fault.began_ns > to || end < from ? null : [Math.max(from, fault.began_ns), Math.min(to, end)];
}

/** Returns the intervals of a series that overlap the span. An interval without a value has NaN. */
function intervals(series: Series, { step_ns: step, load_ns, end_ns }: Timeline, [from, to]: Span): Interval[] {
  const isRate = series.kind === "sends" || series.kind === "keys";
  const merged = isRate ? Math.ceil((to - from) / step / RATE_POINTS) : 1;
  const result: Interval[] = [];
  let i = Math.floor(from / step / merged) * merged;
  while (i * step < to && i < series.values.length) {
    // The last step is incomplete and too short for a rate, so it joins the interval before it.
    const next = isRate && i + merged >= series.values.length - 1 ? series.values.length : i + merged;
    const sum = series.values.slice(i, next).reduce((total, value) => total + value, 0);
    const loaded = Math.min(next * step, end_ns) - Math.max(i * step, load_ns);
    const unit = isRate ? 1e9 / Math.max(step, loaded) : PANELS[series.kind].unit;
    result.push([i * step, next * step, sum < 0 ? NaN : sum * unit]);
    i = next;
  }
  return result;
}

function highest(values: number[]): number {
  return values.reduce((most, value) => Math.max(most, value), 0);
}

function valueScale(kind: Series["kind"], values: number[]): { y: Scale; ticks: number[] } {
  const max = highest(values);
  if (kind === "latency") {
    const min = values.reduce((least, value) => Math.min(least, value), max);
    const low = Math.floor(Math.log10(Math.max(1000, min)));
    const high = Math.max(low + 1, Math.ceil(Math.log10(max)));
    const decades = Array.from({ length: high - low + 1 }, (_, i) => 10 ** (low + i));
    return { y: scaleLog().domain([10 ** low, 10 ** high]).clamp(true), ticks: decades };
  }
  if (PANELS[kind].format === bytes) {
    const top = 2 ** Math.ceil(Math.log2(Math.max(2, max)));
    return { y: scaleLinear().domain([0, top]), ticks: [0, top / 2, top] };
  }
  const y = scaleLinear().domain([0, max > 0 ? max : 1]).nice(3).clamp(true);
  return { y, ticks: y.ticks(3) };
}

/**
 * Returns the mean rate of acked sends before the first fault, or the median of the positive `rates`
 * if that is higher. Returns Infinity if both are 0.
 */
function steadyRate(run: Run, timeline: Timeline, rates: number[]): number {
  const { load_ns, step_ns, end_ns } = timeline;
  const steps = Math.floor(Math.min(end_ns, ...fired(run).map((fault) => fault.began_ns)) / step_ns);
  const acked = sendsNamed(timeline, "acked").slice(0, steps).reduce((total, value) => total + value, 0);
  const before = acked === 0 ? 0 : (acked * 1e9) / Math.max(step_ns, steps * step_ns - load_ns);
  const positive = rates.filter((rate) => rate > 0).sort((a, b) => a - b);
  return Math.max(before, positive[Math.floor(positive.length / 2)] ?? 0) || Infinity;
}

/** Writes the value next to each peak above `top`. Where there is no room, the higher peak wins. */
function labelPeaks(svg: Svg, x: Scale, top: number, format: Format, lines: { colour: string; points: Interval[] }[]): void {
  const [left = 0] = x.range();
  const peaks = lines.flatMap(({ colour, points }) =>
    points.filter((point) => point[2] > top).map(([from, to, value]) => ({ colour, at: x((from + to) / 2), value })),
  );
  const taken: number[] = [];
  for (const { colour, at, value } of peaks.sort((a, b) => b.value - a.value)) {
    if (taken.some((other) => Math.abs(other - at) < 2 * PEAK_LABEL_WIDTH)) continue;
    taken.push(at);
    const before = at - left > PEAK_LABEL_WIDTH;
    svg
      .append("text")
      .attr("class", `peak ${colour}`)
      .attr("x", at + (before ? -6 : 6))
      .attr("y", 20)
      .attr("text-anchor", before ? "end" : "start")
      .text(`peak ${format(value)}`);
  }
}

/** Draws the series of one kind with their legend. Returns null if there are none. */
function drawPanel(
  box: HTMLElement,
  { run, timeline, x, kind, height }: { run: Run; timeline: Timeline; x: Scale; kind: Series["kind"]; height: number },
): { svg: Svg; readout: Readout } | null {
  const span = x.domain() as Span;
  const [left = 0, right = 0] = x.range();
  const { title, format } = PANELS[kind];
  const lines = timeline.series
    .filter((series) => series.kind === kind && !(kind === "sends" && series.name === "added"))
    .filter((series) => kind !== "sends" || series.name === "acked" || series.values.some((value) => value > 0))
    .map((series, i) => ({
      name: kind === "sends" ? (SEND_NAMES[series.name] ?? series.name) : series.name,
      colour: kind === "sends" ? series.name : `colour-${i % COLOURS}`,
      points: intervals(series, timeline, span),
      value: el("b"),
    }));
  if (lines.length === 0) return null;
  const keys = lines.map((each) => el("span", { class: `key ${each.colour}` }, `${each.name} `, each.value));
  const legend = el("p", { class: "legend" }, el("strong", {}, title), ...keys);
  box.append(legend);

  const svg = canvas(box, right + RIGHT_MARGIN, height + 22, `${title} over time`);
  const values = lines.map((each) => each.points.map((point) => point[2]).filter((value) => !isNaN(value)));
  // After a stall, many sends end at once. That peak must not flatten the steady rate.
  const limit = kind === "sends" ? 1.5 * steadyRate(run, timeline, values[0] ?? []) : Infinity;
  const { y, ticks } = valueScale(kind, values.flat().map((value) => Math.min(value, limit)));
  y.range([height, 8]);
  const bands = svg.append("g").attr("class", "band");
  for (const fault of fired(run)) {
    const part = visiblePart(fault, span);
    if (part === null || !fault.breaks) continue;
    const width = Math.max(2, x(part[1]) - x(part[0]));
    bands.append("rect").attr("x", x(part[0])).attr("width", width).attr("height", height);
  }
  const prolonged = prolongedFrom(timeline);
  if (prolonged !== null && prolonged > span[0] && prolonged < span[1]) {
    svg.append("line").attr("class", "prolonged").attr("x1", x(prolonged)).attr("x2", x(prolonged)).attr("y2", height);
  }
  timeAxis(svg, x, height);
  const axis = axisLeft<number>(y).tickValues(ticks).tickFormat(format).tickSize(left - right).tickPadding(6);
  svg.append("g").attr("class", "axis").attr("transform", `translate(${left},0)`).call(axis);
  for (const { colour, points } of lines) {
    const corners = points.flatMap(([from, to, value]): Span[] => [[x(from), value], [x(to), value]]);
    const shape =
      colour === "lost"
        ? area().y0(height).y1((p) => y(p[1])).defined((p) => p[1] > 0)
        : line().y((p) => y(p[1])).defined((p) => !isNaN(p[1]));
    svg.append("path").attr("class", `series ${colour}`).attr("d", shape(corners) ?? "");
  }
  labelPeaks(svg, x, highest(y.domain()), format, lines);
  const readout: Readout = (ns) => {
    for (const { points, value } of lines) {
      const found = points.find(([from, to]) => ns !== null && from <= ns && ns < to)?.[2] ?? NaN;
      value.textContent = ns === null ? "" : isNaN(found) ? "-" : format(found);
    }
  };
  return { svg, readout };
}

/** Returns the words and the style for the state that the lane's change number `index` begins. */
function look(lane: Lane, state: string, index: number): [words: string, style: string] {
  const alternating = index % 2 === 0 ? "slave" : "up";
  if (lane.kind === "sync-state-set" || lane.kind === "routes") return [state, alternating];
  if (lane.kind === "state") return [state, state === "" ? "down" : alternating];
  if (lane.kind === "destination") return [state, state === "no route" || state.startsWith("stale: ") ? "down" : "slave"];
  if (lane.kind === "reservation") return state === "none" ? ["not held", "busy"] : [`held by ${state}`, alternating];
  return [lane.kind === "host" && state === "up" ? "powered on" : state, STATE_STYLES.get(state) ?? "down"];
}

/** Returns true for a host or a process other than a broker that was up during the whole span. */
function isQuiet(lane: Lane, [from, to]: Span): boolean {
  if (lane.kind !== "host" && lane.kind !== "process") return false;
  return lane.changes.every(([at, state], i) => {
    return state === "up" || at >= to || (lane.changes[i + 1]?.[0] ?? Infinity) <= from;
  });
}

function drawLanes(box: HTMLElement, run: Run, lanes: Lane[], x: Scale, namesAbove: boolean): Svg {
  const span = x.domain() as Span;
  const [left = 0, right = 0] = x.range();
  const pitch = ROW_HEIGHT * (namesAbove ? 2 : 1);
  const height = (fired(run).length + lanes.length) * pitch;
  const svg = canvas(box, right + RIGHT_MARGIN, height + 22, "Faults and states over time; a table below lists them");
  timeAxis(svg, x, height);
  let top = 0;
  const addRow = (name: string): Group => {
    const at = (y: number): Group => svg.append("g").attr("transform", `translate(0,${y})`);
    rowText(at(top), name, namesAbove ? left : 0, namesAbove ? right - left : left - 8);
    top += pitch;
    return at(top - ROW_HEIGHT);
  };
  for (const fault of fired(run)) {
    const row = addRow(`${fault.breaks ? "Fault" : "Action"} ${fault.what}`);
    const part = visiblePart(fault, span);
    if (part === null) continue;
    const [from, to] = [x(part[0]), x(part[1])];
    const text = `on ${fault.target}`;
    bar(row, from, to, fault.breaks ? "down" : "master", `${fault.what} ${text}`);
    const inside = fits(text, to - from - 8) && fault.breaks;
    if (inside || fits(text, right - to - 6)) rowText(row, text, (inside ? from : to) + 5, Infinity);
    else rowText(row.append("g").attr("text-anchor", "end"), text, from - 5, Math.max(0, from - left - 5));
  }
  for (const lane of lanes) {
    const row = addRow(LANE_PREFIXES[lane.kind] + lane.name);
    lane.changes.forEach(([from, state], i) => {
      const to = lane.changes[i + 1]?.[0] ?? Infinity;
      if (to <= span[0] || from >= span[1]) return;
      const [words, style] = look(lane, state, i);
      const piece = row.append("g").attr("class", `in-${style}`);
      const [begin, end] = [x(from), x(Math.min(to, span[1]))];
      bar(piece, begin, end, style, words);
      if (end - begin > 36) rowText(piece, words, begin + 4, end - begin - 6);
    });
  }
  return svg;
}

/** Returns the chart of the first screen: the sends of one run, with its faults shaded. */
export function sendsChart(run: Run, timeline: Timeline): HTMLElement {
  return figure((box, width) => {
    const x = timeScale(wholeSpan(run, timeline), 48, width);
    const kind = timeline.series.some((series) => series.kind === "keys") ? "keys" : "sends";
    if (drawPanel(box, { run, timeline, x, kind, height: 170 }) === null) {
      box.append(hint("This drill has no producers."));
    }
  });
}

/** Returns every fault and change of state, as the rows of a table. */
export function eventRows(run: Run, timeline?: Timeline): string[][] {
  const events: [number, string, string][] = fired(run).flatMap((fault): [number, string, string][] => [
    [fault.began_ns, fault.target, `${fault.what} begins`],
    [fault.ended_ns, fault.target, `${fault.what} ends`],
  ]);
  const [from, to] = timeline ? wholeSpan(run, timeline) : [0, Infinity];
  for (const lane of timeline?.lanes ?? []) {
    for (const [at, state] of lane.changes) {
      if (at > from && at < to) events.push([at, LANE_PREFIXES[lane.kind] + lane.name, look(lane, state, 0)[0]]);
    }
  }
  return events
    .filter(([at]) => at >= 0)
    .sort((a, b) => a[0] - b[0])
    .map(([at, where, what]) => [moment(at), where, what]);
}

export function timelineView(run: Run, timeline: Timeline): HTMLElement {
  const whole = wholeSpan(run, timeline);
  const order = Object.keys(LANE_PREFIXES);
  const lanes = timeline.lanes
    .filter((lane) => !isQuiet(lane, whole) && (lane.kind !== "routes" || lane.changes.some(([at]) => at > whole[0])))
    .sort((a, b) => order.indexOf(a.kind) - order.indexOf(b.kind) || a.name.localeCompare(b.name));
  const quiet = timeline.lanes.filter((lane) => isQuiet(lane, whole)).map((lane) => lane.name);
  const status = el("output", { id: "span" });
  let span = whole;
  let cursor: number | null = null;
  let readouts: Readout[] = [];

  const pointAt = (ns: number | null): void => {
    cursor = ns;
    status.value = `${moment(span[0])} to ${moment(span[1])}${ns === null ? "" : `; values at ${moment(ns)}`}`;
    for (const readout of readouts) readout(ns);
  };
  const show = (from: number, length: number): void => {
    const shown = Math.min(whole[1] - whole[0], Math.max(SHORTEST_SPAN_NS, length));
    const begin = Math.max(whole[0], Math.min(whole[1] - shown, from));
    span = [begin, begin + shown];
    repaint(view);
  };
  const length = (): number => span[1] - span[0];
  const zoom = (factor: number): void => {
    const centre = cursor ?? span[0] + length() / 2;
    show(centre - (centre - span[0]) * factor, length() * factor);
  };
  const step = (direction: number): void => {
    const distance = (direction * length()) / 50;
    const ns = Math.max(whole[0], Math.min(whole[1], (cursor ?? span[0] + length() / 2) + distance));
    pointAt(ns);
    if (ns < span[0] || ns > span[1]) show(span[0] + 10 * distance, length());
  };

  // Adds the cursor, and zooming by dragging.
  const interact = (svg: Svg, x: Scale): void => {
    const [left = 0, right = 0] = x.range();
    const height = (svg.node()?.viewBox.baseVal.height ?? 0) - 22;
    const mark = svg.append("line").attr("class", "cursor").attr("y2", height);
    readouts.push((ns) => {
      mark.attr("visibility", ns === null ? "hidden" : "visible").attr("transform", `translate(${x(ns ?? 0)},0)`);
    });
    const brush = brushX().extent([[left, 0], [right, height]]);
    // Dragging with a finger must scroll the page.
    brush.touchable(false).on("end", function () {
      const range = brushSelection(this) as Span | null;
      if (range !== null) show(x.invert(range[0]), x.invert(range[1]) - x.invert(range[0]));
    });
    const brushed = svg.append("g").call(brush);
    const tooltip = brushed.append("title");
    const layer = brushed.node();
    layer?.addEventListener("pointermove", (event) => {
      pointAt(x.invert(clientPoint(layer, event)[0]));
      // The brush covers the bars, so it repeats the tooltip of the one below the pointer.
      const below = document.elementsFromPoint(event.clientX, event.clientY).filter((each) => each.tagName === "rect");
      tooltip.text(below.map((each) => each.textContent).join(""));
    });
    layer?.addEventListener("pointerleave", () => {
      pointAt(null);
    });
  };

  const charts = figure((box, width) => {
    const narrow = width < 600;
    const x = timeScale(span, narrow ? 60 : Math.min(220, width * 0.27), width);
    readouts = [];
    interact(drawLanes(box, run, lanes, x, narrow), x);
    for (const kind of Object.keys(PANELS) as Series["kind"][]) {
      const panel = drawPanel(box, { run, timeline, x, kind, height: 84 });
      if (panel === null) continue;
      readouts.push(panel.readout);
      interact(panel.svg, x);
    }
    box.append(...outputView(timeline, span));
    pointAt(cursor !== null && cursor >= span[0] && cursor <= span[1] ? cursor : null);
  });

  const zoomIn = (): void => { zoom(0.5); };
  const zoomOut = (): void => { zoom(2); };
  const reset = (): void => { show(0, Infinity); };
  const keys = new Map([
    ["+", zoomIn],
    ["=", zoomIn],
    ["-", zoomOut],
    ["0", reset],
    ["ArrowLeft", () => { step(-1); }],
    ["ArrowRight", () => { step(1); }],
  ]);
  const view = el("div", { id: "lanes", tabindex: "0", role: "group", "aria-label": "Timeline" }, charts);
  view.addEventListener("keydown", (event) => {
    const action = keys.get(event.key);
    if (action === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    action();
  });
  const tools = [
    button("Zoom in", zoomIn),
    button("Zoom out", zoomOut),
    button("Earlier", () => { show(span[0] - length() / 2, length()); }),
    button("Later", () => { show(span[0] + length() / 2, length()); }),
    button("Whole run", reset),
  ];
  return el(
    "div",
    {},
    el("p", { class: "hint screen" }, "Drag to zoom. Keys: + and - zoom, the arrows move the cursor, 0 shows the whole run."),
    el("div", { class: "tools" }, ...tools, status),
    view,
    hint(
      `Times count from the start of the run. Measurements have steps of ${roundDuration(timeline.step_ns)}. `,
      `${chartMarks(timeline)} `,
      quiet.length === 0 ? "" : `Up the whole time: ${quiet.join(", ")}.`,
    ),
  );
}
