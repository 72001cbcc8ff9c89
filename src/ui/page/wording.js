// The engine's texts are also those of the commands. Where one names a flag, the page names its own control.

/** @type {[RegExp, string][]} */
const REWORDED = [
  [/add them under `slo`, or with .*/g, "set them beside the diagram"],
  [/set your own with `slo`/g, "set your own beside the diagram"],
  [/Write the real rates into `workloads`, then remove this line of `doubts`/g, "Type the real one beside Load"],
  [/without `--rate` or metrics/g, "without metrics; type the real one beside Load"],
  [/give `--rate`|set it with `--load`/g, "type the rate beside Load"],
  [/unless `--namespace` names it/g, "unless it is named below"],
  [/choose one with `--namespace`/g, "name one below"],
  [/`--growth ([^`]*)`/g, "$1, beside “growth” above"],
  [/ \(`--max-replications`, `--set run.duration=…`\)/g, " (raise the length of the run)"],
  [/use `--replications`/g, "add replications"],
  [/`run` says whether/g, "the tab Review says whether"],
  [/`--effort`/g, "effort"],
  [/`--calm`/g, "“without the model's faults”"],
  [/`run --scenario all`/g, "the tab Variants"],
  [/`stormglass run` (says|shows)/g, "the tab Result $1"],
  [/`stormglass check --places`/g, "the button Nodes"],
  [/(Name the folder of the import with|Import from a folder that has all files, or name that with) `--folder`/g, "Drop the file on this page"],
  [/(Give traces with `--against`|Give the same text with `--rendered`.*)/g, "The command line can do that"],
  [/`(fit|validate) --(to|against)`/g, "the command `stormglass $1`"],
  [/try (\d{3,}) replications/g, "too close to call"],
  [/try (\d+) replications/g, "Run more to settle it"],
  [/try `run\.duration: ([^`]*)`/g, "try a run of $1"],
];

/** @param {string} text with code in backquotes */
export const reworded = text => REWORDED.reduce((all, [pattern, words]) => all.replace(pattern, words), text);
