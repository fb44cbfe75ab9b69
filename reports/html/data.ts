// The data that page.cpp puts into the page. A time is in nanoseconds, and -1 means "never".

/** The minimum, median and maximum over a cell's runs. */
export type Spread = [number, number, number];
export type Rows = string[][];
/** A note with an empty label continues the previous one. A detail is folded away at first. */
export type Note = [label: string, text: string, detail?: boolean];

/** See reports/record/run_timeline.hpp. */
export interface Timeline {
  step_ns: number;
  load_ns: number;
  end_ns: number;
  lanes: Lane[];
  series: Series[];
  /** What the programs of a drill have printed. */
  output?: [at_ns: number, program: string, text: string][];
  omitted_lines?: number;
}
export interface Lane {
  kind: "host" | "broker" | "process" | "program" | "state" | "sync-state-set" | "reservation" | "routes" | "destination";
  name: string;
  changes: [at_ns: number, state: string][];
}
export interface Series {
  kind: "sends" | "keys" | "latency" | "dirty" | "queue" | "lag" | "unflushed" | "waiting";
  /** The sends named "added" are those of "acked" that were made only for the timeline. */
  name: string;
  values: number[];
}

export interface Fault {
  what: string;
  target: string;
  /** It is false for an operator's answer to another fault. */
  breaks: boolean;
  began_ns: number;
  ended_ns: number;
}

export type Copy = [end: string, appended_ns: number, flushed_ns: number, ended_ns: number, fault: number];
export interface LostMessage {
  key: number;
  offset: number;
  acked_ns: number;
  group: number;
  /** It is not empty if the log has the message, but its queue does not lead to it. */
  unread: string;
  /** There is one for each replica of its group. */
  copies: Copy[];
}

export interface Run {
  /** The keys of the drill's programs that have failed a check. */
  keys?: [check: string, key: string, seen: string][];
  seed: string;
  verdict: string;
  note: string;
  acked: number;
  /** It is null if the final store could not be read. */
  lost: number | null;
  /** `ns` is null if this run has no outage that ended. */
  stages: { words: string; assumed: boolean; ns: number | null; spread: Spread }[];
  faults: Fault[];
  replicas: { broker: string; group: number }[];
  /** The first of the lost messages. */
  messages: LostMessage[];
  /** The first row of the table is its header. */
  monitoring?: { baseline_seconds: number; first_failure_ns: number; table: Rows };
}

export type MeasureName = "down" | "lost" | "p99" | "baseline";
export interface Cell {
  id: string;
  name: string;
  verdict: string;
  changes: Record<string, string>;
  replay: string;
  cause: string;
  checks: Rows;
  seeds: string[];
  /** There is one value for each seed. It is null if that run has none. */
  measures: Record<MeasureName, { spread: Spread; values: (number | null)[] }>;
  /** The cell's worst run, and its timeline. */
  run?: Run;
  timeline?: Timeline;
}

/** The main job's answer, as the terminal shows it. */
export interface Screen {
  heading: string;
  table: Rows;
  findings: Note[];
  steps: { label: string; instruction: string; settings: string[]; effects: Note[]; command: string }[];
  jar_table: Rows;
  notes: Note[];
  replay: string;
  footnotes: string[];
}

export interface Report {
  page: "report";
  drydock: string;
  drill: string;
  world: string;
  /** It is false if only the programs of the drill have sent, so that no send was measured. */
  own_load?: boolean;
  status: number;
  /** The first words of the verdict, such as "PASS WITH RISKS". The default follows from `status`. */
  word?: string;
  verdict: string;
  screen?: Screen | null;
  heading: string;
  /**
   * The table of the text summary: its header, and then a row for each of the first `cells`.
   * The last row may instead sum up the remaining cells.
   */
  table: Rows;
  cells: Cell[];
  /** The main job's losses and fixes. A loss has a link with the id of its cell. */
  more_tables?: { rows: Rows; links: { cell: string; cause: string }[] }[];
  warnings: Note[];
  notes: Note[];
  diagnoses: Rows;
  configuration_file: string;
  configuration: Record<string, string>;
  behaviour: string;
  promises: string[];
  assumed: string[];
  not_modelled: string[];
  remarks: string[];
}

/** One run of a user's own programs; see tools/library. */
export interface OwnRun {
  page: "own-run";
  word: string;
  message: string;
  /** The C++ expression of the run's plan. */
  plan: string;
  faults: Fault[];
  timeline: Timeline;
  log: [at_ns: number, source: string, text: string][];
  /** The number of earlier log lines that the page leaves out. */
  omitted: number;
}

export interface Trend {
  page: "trend";
  store: string;
  /** Each table starts with the names of its columns. The latest exploration comes first. */
  explorations: Rows;
  failures: Rows;
  more: boolean;
}
