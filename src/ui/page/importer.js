// Files that are dropped on the page or chosen: a model is opened, traces and manifests are imported.
import { make, one } from "../../report/html/assets/dom.js";
import { button, closeNotice, notify, notifyOf, plural, prose } from "./elements.js";
import { unlessCancelled } from "./events.js";
import { openOwn } from "./gallery.js";
import { askAbout, modelOf } from "./session.js";
import { ask, encodeFile } from "./transport.js";

/** The files are held in memory several times on their way to the engine. */
const MAX_DROPPED_MB = 40;
const MAX_DROPPED_FILES = 5000;

/** @typedef {{path: string, file: File}} Dropped */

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
async function importFiles(dropped) {
  const stop = new AbortController(), name = "imported.yaml", what = plural(dropped.length, "file");
  notify("warn", `Importing ${what}… `, button("Cancel", () => {
    stop.abort();
    closeNotice();
  }));
  const files = Object.fromEntries(await Promise.all(dropped.map(async ({ path, file }) => [path, await encodeFile(file)])));
  const { answer, page, error } = await ask({ request: { import: { name } }, files, render: ["page"] }, { signal: stop.signal });
  const imported = answer?.result.import;
  if (!imported) return error && notifyOf("Nothing was imported.", error);
  openOwn({ ...modelOf({ name, text: imported.model }), saved: "" });
  const notes = imported.notes.map(({ about, text }) => make("li", {}, make("b", {}, about), ": ", ...prose(text)));
  const folded = (/** @type {string} */ title, /** @type {Node} */ content) => make("details", {}, make("summary", {}, title), content);
  notify("good", `Imported ${what}. Values that the files do not give are marked as assumed.`,
    ...notes.length ? [folded(`${plural(notes.length, "note")} on what was left out or guessed`, make("ul", {}, ...notes))] : [],
    ...page?.trim() ? [folded("How well the model agrees with the files", make("pre", {}, page))] : []);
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
    if (found) openOwn(found);
    else await unlessCancelled(importFiles(dropped));
  } catch (error) {
    notify("bad", `The files cannot be read: ${error}`);
  }
}

/** @param {FileList} files */
const withPaths = files => [...files].map(file => ({ path: file.name, file }));

export function enableImport() {
  const chooser = /** @type {HTMLInputElement} */ (one("#chooser"));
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
