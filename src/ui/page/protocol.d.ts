// The parts of the protocol of `api` that the page uses; `stormglass schema reply` has all of it.

type Files = Record<string, string>;
type PlotData = import("../../report/media/html/assets/charts.js").PlotData;

interface Message {
  request: object;
  main?: string;
  files?: Record<string, string | { base64: string }>;
  set?: string[];
  render?: string[];
}

interface Diagnostic {
  file?: string | null;
  line?: number | null;
  column?: number | null;
  key?: string | null;
  message: string;
  help?: string | null;
}

interface Failure {
  kind: string;
  diagnostics: Diagnostic[];
  /** After a conflict: what is on disk. */
  text?: string;
}

interface Reply {
  answer?: { result: Partial<Results> };
  page?: string;
  markdown?: string;
  report?: string;
  error?: Failure;
}

interface Results {
  outline: Outline;
  edit: { text: string; removed: string[] };
  cures: Cures;
  proof: object;
  tables: { files: Record<string, string> };
  export: { diff: string; apply: string; changes: FileChange[]; by_hand: { value: string; why: string }[]; notes: string[] };
  review: Advised;
  complete: { typed: string; items: { text: string; about: string }[] };
  view: View;
  run: object;
  compare: Advised;
  import: {
    model: string;
    notes: { about: string; text: string }[];
    check: { agreement: { figures: { metric: string; expected: number }[] } | null };
  };
  capacity: Advised;
  size: Advised;
  weakest: Advised;
  stability: Advised;
}

/** The result of a search; some say what to change. */
interface Advised {
  patch?: string;
  /** Of a comparison, its settings. */
  settings?: Record<string, string | number> | Judged[];
  replications?: number;
  by_scenario?: { scenarios: { name: string; settings: Judged[]; replications: number }[] };
  /** The same in the files that the model was imported from. */
  export?: { diff: string };
  /** What was tried where no number is enough. */
  remedy?: Advised | null;
  cases?: { capacity?: number | null; bottleneck?: { service: string } | null }[];
  weaknesses?: { scenario: { name: string; yaml: string } | null }[];
}

interface Judged {
  objectives?: { verdict: string } | null;
}

interface Cures {
  outcome: string;
  cures: { change: string; result: string; is_enough: boolean; is_given: boolean; details: string[]; drawbacks: string[]; sets: [string, string][] }[];
  notes: string[];
}

interface FileChange {
  file: string;
  line: number;
  name: string;
  old: string | null;
  new: string;
}

/** A decision, one of its options, or a scenario. */
interface Entry {
  decision?: string;
  option?: string;
  scenario?: string;
}

/** An option, or without a decision a scenario. */
interface Variant {
  name: string;
  decision: string | null;
  frequency: string;
  set: string[];
  error: string | null;
}

/** What an example suggests to try. */
interface Suggestion {
  name: string;
  changes: Change[];
}

type Action = Change & { label: string; stronger: string[] };

interface Change {
  id: string;
  value: string;
}

interface Control extends Change {
  label: string;
  kind: "count" | "duration" | "switch" | "choice" | "rate" | "share" | "name" | "text";
  options: string[];
  optional: boolean;
  assumed: string | null;
  /** Its value in the model, if the selected option or scenario has another. */
  inModel?: string;
  line: number | null;
}

interface Outline {
  name: string;
  warnings: Diagnostic[];
  assumed: { path: string; line: number; value: string; range: string; see: string | null }[];
  diagram: string;
  drawn: number[];
  routes: number[][][];
  nodes: {
    name: string;
    kind: "workload" | "service" | "queue" | "store";
    line: number | null;
    controls: Control[];
    times: Control[];
    caches: { callees: string[]; hit_ratio: string | null; controls: Control[] }[];
    more: Control[];
    actions: Action[];
  }[];
  links: { from: number; to: number; calls: { name: string; note: string; controls: Control[]; more: Control[] }[] }[];
  objectives: Control[];
  has_objectives: boolean;
  machines: { name: string; line: number | null; instances: Record<string, number>; controls: Control[]; actions: Action[] }[];
  variants: Variant[];
  decisions: { name: string; question: string; today: string; scenarios: string[] | null }[];
  load: { factor: number; rate: number | null } | null;
  faults: { id: string; label: string; line: number | null; controls: Control[] }[];
}

/** One value for each window; empty if it does not apply. */
type Series = (number | null)[];

interface Timeline {
  window_s: number;
  windows: number;
  faults: { label: string; from_s: number; to_s: number }[];
  nodes: { busy: Series; queue: Series; failing: Series; down: Series; rate: Series }[];
  links: { from: number; to: number; rate: Series; attempts: Series; failing: Series; open: Series }[];
  machines: Record<string, { busy: Series } | undefined>;
}

interface View {
  fingerprint: string;
  replications: number;
  verdict: string;
  charts: string;
  why: string;
  diagnosis: { cause: string; effect: string; rows: string[][]; path: number[]; at_s: number | null } | null;
  needs_cure: boolean;
  availability: Record<string, number>;
  p99_ms: number | null;
  plots: PlotData[];
  snapshot: unknown;
  timeline: Timeline;
}
