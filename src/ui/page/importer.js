// Files that are dropped on the page or chosen: a model is opened, and all others are imported.
import { make, one } from "../../report/media/html/assets/dom.js";
import { button, closeNotice, fold, notify, notifyOf, plural, prose } from "./elements.js";
import { unlessCancelled } from "./events.js";
import { openOwn } from "./gallery.js";
import { proposedObjectives } from "./objectives.js";
import { askAbout, changed, model, modelOf } from "./session.js";
import { sourceNames } from "./share.js";
import { ask, encodeFile } from "./transport.js";

/** The files are held in memory several times on their way to the engine. */
const MAX_DROPPED_MB = 40;
const MAX_DROPPED_FILES = 5000;
/** Where no p99 was recorded, it is guessed from the next figure, as for exponential times. */
const TO_P99 = { p99: 1, p95: 1.5, p90: 2, mean: 4.6, p50: 6.6 };

/** @typedef {{path: string, file: File}} Dropped */

/** @typedef {{summary: string, notes: Results["import"]["notes"], agreement: string}} ImportNotes */

/** @type {WeakMap<object, {dropped: Dropped[], alone: HTMLElement[], choice: HTMLElement[]}>} The files of each imported model, and controls that import them anew. */
const imports = new WeakMap();

/**
 * Collects the files in a dropped folder and below it, hidden ones aside.
 * @param {FileSystemEntry} entry
 * @param {Dropped[]} found
 */
async function collectFiles(entry, found) {
  if (found.length > MAX_DROPPED_FILES) return;
  if (entry.isFile) {
    const file = await new Promise((resolve, reject) => /** @type {FileSystemFileEntry} */ (entry).file(resolve, reject));
    found.push({ path: entry.fullPath.slice(1), file });
    return;
  }
  const reader = /** @type {FileSystemDirectoryEntry} */ (entry).createReader();
  /** @returns {Promise<FileSystemEntry[]>} */
  const next = () => new Promise((resolve, reject) => reader.readEntries(resolve, reject));
  for (let batch = await next(); batch.length; batch = await next()) {
    for (const inner of batch) if (!inner.name.startsWith(".")) await collectFiles(inner, found);
  }
}

/**
 * The model among the files, if there is one, with the tables that it may name. One with mistakes counts, too.
 * @param {Dropped[]} dropped
 */
async function modelAmong(dropped) {
  const tables = dropped.filter(({ path }) => /\.(csv|tsv|txt)$/i.test(path));
  const others = dropped.filter(each => !tables.includes(each));
  if (others.length !== 1 || !/\.ya?ml$/i.test(others[0].path)) return undefined;
  const files = Object.fromEntries(await Promise.all(tables.map(async ({ path, file }) => [path, await file.text()])));
  const found = modelOf({ name: others[0].path, text: await others[0].file.text(), files });
  return /^workloads:/m.test(found.text) || !(await askAbout("outline", {}, found)).error ? found : undefined;
}

/** @param {Dropped[]} dropped */
const encoded = async dropped => Object.fromEntries(await Promise.all(dropped.map(async ({ path, file }) => [path, await encodeFile(file)])));

/**
 * Objectives from the figures that were recorded; none if the files have no latencies.
 * @param {Results["import"]} imported
 */
function objectivesOf({ check }) {
  const recorded = (/** @type {string} */ name) => check.agreement?.figures.filter(({ metric }) => metric.includes(name)) ?? [];
  // Of a load test, the first step counts: later ones may be overloads.
  const firsts = (/** @type {string} */ name) => [...new Map(recorded(name).toReversed().map(({ metric, expected }) => [metric, expected]))];
  const times = Object.entries(TO_P99).map(([name, factor]) => firsts(`.latency.${name}`).map(([, ms]) => factor * ms)).find(all => all.length) ?? [];
  return times.length ? proposedObjectives(firsts(".availability").map(([metric, share]) => [metric.split(".")[0], share]), Math.max(...times)) : [];
}

/**
 * @param {Dropped[]} added
 * @param {Dropped[]} earlier
 * @param {string[]} namespaces
 */
async function importFiles(added, earlier = [], namespaces = []) {
  const dropped = [...earlier.filter(old => added.every(({ path }) => path !== old.path)), ...added];
  const alone = dropped.length > added.length ? [button("Import the new files alone", () => unlessCancelled(importFiles(added)))] : [];
  const stop = new AbortController(), name = "imported.yaml", what = plural(dropped.length, "file");
  notify("warn", `Importing ${what}… `, make("progress"), " ", button("Cancel", () => {
    stop.abort();
    closeNotice();
  }));
  const files = await encoded(dropped);
  const { answer, page, error } = await ask({ request: { import: { name, namespaces, verbose: true } }, files, render: ["page"] }, { signal: stop.signal });
  const imported = answer?.result.import;
  if (!imported) return error && notifyOf("Nothing was imported.", error, ...alone);
  const changes = objectivesOf(imported), edited = await askAbout("edit", { changes }, { name, text: imported.model, files: {} });
  const text = (edited.error ? imported.model : edited.result.text).replace(/: see --rate$/gm, "");
  const sources = Object.fromEntries(Object.entries(files).filter(([path]) => sourceNames(text).includes(path)));
  const wanted = make("input", { type: "text", value: namespaces.join(" ") });
  wanted.onchange = () => unlessCancelled(importFiles(dropped, [], wanted.value.match(/[^\s,]+/g) ?? []));
  const choice = namespaces.length || imported.notes.some(note => note.text.includes("--namespace")) ? [make("label", {}, "Namespaces ", wanted)] : [];
  const hasP99 = imported.check.agreement?.figures.some(({ metric }) => metric.includes(".latency.p99"));
  const summary = `Imported ${what}${alone.length ? ", with those from before, as a new model" : ""}. Values that they do not give are marked as assumed. `
    + (edited.error || !changes.length ? "" : `The SLOs are proposed from what was recorded${hasP99 ? "" : "; the files have no p99, so that one is a guess"}. `);
  const made = { ...modelOf({ name, text }), saved: "", sources, importNotes: { summary, notes: imported.notes, agreement: page ?? "" } };
  imports.set(made, { dropped, alone, choice });
  openOwn(made);
  showImportNotes();
}

function showImportNotes() {
  const { summary = "", notes = [], agreement = "" } = model.importNotes ?? {}, { alone = [], choice = [] } = imports.get(model) ?? {};
  const items = notes.map(note => make("li", {}, make("b", {}, note.about), ": ", ...prose(note.text)));
  notify("good", summary, ...alone,
    ...items.length ? [fold(`${plural(items.length, "note")} on what was left out or guessed`, make("ul", {}, ...items), ...choice)] : [],
    ...agreement.trim() ? [fold("How well the imported model agrees with the files", make("pre", {}, ...prose(agreement)))] : []);
}

/**
 * Attaches the original files to a model that was imported earlier, so that Share can make their diff.
 * @param {Dropped[]} dropped
 * @returns {Promise<boolean>} whether they are such files
 */
async function attachSources(dropped) {
  const named = dropped.flatMap(({ path, file }) => sourceNames(model.text).filter(name => `/${name}`.endsWith(`/${path}`)).map(name => ({ path: name, file })));
  if (named.length !== dropped.length) return false;
  model.sources = { ...model.sources, ...await encoded(named) };
  notify("good", "The model was imported from this. Share now gives its diff. ", button("Import it anew", () => unlessCancelled(importFiles(dropped))));
  return true;
}

/** @param {() => Promise<Dropped[]>} list */
async function receive(list) {
  try {
    const dropped = await list(), megabytes = dropped.reduce((sum, { file }) => sum + file.size, 0) / 1e6;
    if (!dropped.length) return notify("warn", "There is no file in what was dropped.");
    if (megabytes > MAX_DROPPED_MB || dropped.length > MAX_DROPPED_FILES) {
      const limits = `${MAX_DROPPED_MB} MB and ${MAX_DROPPED_FILES} files`;
      return notify("bad", ...prose(`That is too much for a page, which takes ${limits}. Use \`stormglass import\`, and open its model here.`));
    }
    const found = await modelAmong(dropped);
    closeNotice();
    const isShown = !one("#workspace").hidden, earlier = isShown ? imports.get(model)?.dropped : undefined;
    if (found) openOwn(found);
    else if (earlier || !isShown || !await attachSources(dropped)) await unlessCancelled(importFiles(dropped, earlier));
  } catch (error) {
    notify("bad", `The files cannot be read: ${error}`);
  }
}

/** @param {FileList} files */
const withPaths = files => [...files].map(file => ({ path: file.name, file }));

export function enableImport() {
  const chooser = /** @type {HTMLInputElement} */ (one("#chooser"));
  changed.listen(() => { one("#import-notes").hidden = !model.importNotes; });
  one("#import-notes").onclick = showImportNotes;
  one("#open").onclick = () => chooser.click();
  chooser.onchange = () => {
    const chosen = chooser.files ? withPaths(chooser.files) : [];
    chooser.value = "";
    if (chosen.length) receive(async () => chosen);
  };
  const hasFiles = (/** @type {DragEvent} */ event) => event.dataTransfer?.types.includes("Files");
  addEventListener("dragover", event => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    one("#dropping").hidden = false;
  });
  addEventListener("dragleave", event => { if (!event.relatedTarget) one("#dropping").hidden = true; });
  addEventListener("drop", event => {
    if (!event.dataTransfer || !hasFiles(event)) return;
    event.preventDefault();
    one("#dropping").hidden = true;
    const entries = [...event.dataTransfer.items].flatMap(item => item.webkitGetAsEntry() ?? []);
    const plain = withPaths(event.dataTransfer.files);
    receive(async () => {
      if (!entries.some(entry => entry.isDirectory)) return plain;
      /** @type {Dropped[]} */
      const found = [];
      for (const entry of entries) await collectFiles(entry, found);
      return found;
    });
  });
}
