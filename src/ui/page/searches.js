// The questions that take many runs: each has a tab, which starts it and shows its report.
import { enableCharts } from "../../report/media/html/assets/charts.js";
import { all, make, one } from "../../report/media/html/assets/dom.js";
import { formatted } from "../../report/media/html/assets/figures.js";
import { enableTables } from "../../report/media/html/assets/tables.js";
import { remarkOnSearch } from "./diagnosis.js";
import { button, download, explained, notifyOf, parsed, prose } from "./elements.js";
import { addEntry } from "./entries.js";
import { unlessCancelled } from "./events.js";
import { select } from "./parts.js";
import { recordButtons, recordRequest } from "./record.js";
import { askAbout, changed, editModel, homeOfFixes, listed, model, opened } from "./session.js";
import { fileStem } from "./share.js";
import { keyOfSubject, variantName } from "./subject.js";

/** @typedef {"capacity" | "size" | "weakest" | "stability" | "review" | "compare"} SearchName */

/** The worst ones get a button. */
const MAX_WEAKNESSES = 3;

/** @type {Map<string, {key: string, stop: AbortController, result?: Advised}>} What each search was asked about. */
const askedSearches = new Map();

/** @param {string} name */
function showTab(name) {
  for (const tab of all("#tabs [data-tab]")) {
    tab.ariaPressed = String(tab.dataset.tab === name);
    one(`#${tab.dataset.tab}`).hidden = tab.dataset.tab !== name;
  }
  one("#runs").hidden = name !== "result";
  // The diagram's figures are those of the run, and not of a search.
  one("#system").classList.toggle("idle", name !== "result");
  const asked = askedSearches.get(name), { capacity, bottleneck } = asked?.key === keyOfSubject(model) && asked.result?.cases?.[0] || {};
  if (!capacity || !bottleneck) return remarkOnSearch(undefined);
  const key = `services.${bottleneck.service}`;
  select(key, false);
  remarkOnSearch({ key, cause: `${bottleneck.service} is the bottleneck`, effect: `at about ${formatted("rate", capacity)}.`, tone: "" });
}

/**
 * The request, from the options above the report.
 * @param {HTMLElement} panel
 */
function requestOf(panel) {
  const options = /** @type {HTMLInputElement[]} */ (all(".options [name]", panel)).filter(({ value }) => value);
  return Object.fromEntries(options.map(({ name, type, checked, value, dataset }) =>
    [name, type === "checkbox" ? checked : "number" in dataset ? Number(value) : value.replaceAll(" ", "")]));
}

/**
 * The record is about a decision, whichever of its options is selected.
 * @param {SearchName} name
 */
const keyOfSearch = name => name === "compare" ? JSON.stringify([recordRequest(), model.text]) : keyOfSubject(model);

/**
 * @param {SearchName} name
 * @param {object} [more] keys of its request
 */
async function search(name, more) {
  askedSearches.get(name)?.stop.abort();
  const panel = one(`#${name}`), output = one(".output", panel), key = keyOfSearch(name), stop = new AbortController();
  const [request, about] = name === "compare" ? [recordRequest(), { ...model, selected: undefined }] : [requestOf(panel), { ...model }];
  askedSearches.delete(name);
  if (!request) return output.replaceChildren(make("p", {}, "There is nothing to compare yet. Click “New option” above the diagram, and change something."));
  askedSearches.set(name, { key, stop });
  const bar = make("progress", { ariaLabel: "Progress of the search" }), state = make("span", {}, "Searching");
  const cancel = button("Cancel", () => {
    stop.abort();
    askedSearches.delete(name);
    output.replaceChildren(make("p", { className: "progress" }, "Cancelled. ", button("Start again", () => startSearch(name))));
    one("button", output).focus();
  });
  const known = make("div", { className: "so-far soft" });
  output.replaceChildren(make("p", { className: "progress" }, bar, state, cancel), known);
  const began = performance.now();
  const onProgress = (/** @type {number} */ fraction, /** @type {string[]} */ soFar) => {
    known.replaceChildren(...soFar.map(line => make("p", {}, ...prose(`So far, ${line}`))));
    if (fraction > 0) bar.value = fraction;
    state.textContent = `Searching for ${Math.round((performance.now() - began) / 1000)} s`;
  };
  const render = name === "compare" ? ["report", "markdown"] : ["report"];
  const reply = await askAbout(name, { ...request, ...more }, about, { signal: stop.signal, onProgress, render });
  stop.signal.throwIfAborted();
  if (reply.error) return output.replaceChildren(...reply.error.diagnostics.map(reason => make("p", { className: "note" }, explained(reason))));
  askedSearches.set(name, { key, stop, result: reply.result });
  showReport(name, reply.result, reply.report ?? "", reply.markdown);
  if (!panel.hidden) showTab(name);
}

/** @type {(name: SearchName, more?: object) => Promise<void>} */
const startSearch = (name, more) => unlessCancelled(search(name, more));

/**
 * Buttons that write what a search has found into the model: its advice, or a weakness as a scenario.
 * @param {SearchName} name
 * @param {Advised} result
 */
function offersOf(name, result) {
  if (name === "compare") return recordButtons(result, replications => startSearch(name, { replications }), () => showTab("result"));
  const changesOf = (/** @type {[string, unknown][]} */ values) => values.map(([id, value]) => ({ id, value: String(value) }));
  const apply = async (/** @type {object} */ settings) => {
    const failure = await editModel(changesOf(Object.entries(settings)), `as ${name} advises`, { within: homeOfFixes() });
    if (failure) notifyOf("This cannot be written into the text.", failure);
  };
  const { patch, settings, export: files } = result.remedy ?? result;
  const diff = files?.diff ? [button("Download the diff of your files", () => download("files.patch", files.diff))] : [];
  if (patch && settings) return [button(`Apply to the ${homeOfFixes() ? "option" : "model"}`, () => apply(settings)), ...diff];
  return (result.weaknesses ?? []).flatMap(({ scenario }) => scenario ?? []).slice(0, MAX_WEAKNESSES).map(({ name, yaml }) =>
    // A scenario has a line for each path that it sets, and then one for its faults.
    button(`Watch ${name}`, () => addEntry("scenario", name, changesOf([...yaml.matchAll(/^ *([\w.]+): (.+)$/gm)].map(([, path, value]) => [path, value])))));
}

/**
 * @param {SearchName} name
 * @param {Advised} result
 * @param {string} report
 * @param {string} [markdown]
 */
function showReport(name, result, report, markdown) {
  const page = parsed(report), output = one(`#${name} .output`), data = JSON.parse(one("#data", page).textContent);
  const keep = button("Download this report", () => download(`${fileStem()}-${name}.html`, report));
  const record = markdown ? [button("Download it as Markdown", () => download(`${fileStem()}-decision.md`, markdown))] : [];
  const choices = make("p", { className: "buttons" }, ...offersOf(name, result), keep, ...record);
  const sections = all("main > section", page);
  sections.forEach(section => section.removeAttribute("id"));
  output.replaceChildren(...all("header.top > :not(h1)", page), choices, ...sections);
  if (name === "compare") output.querySelector(".verdict")?.after(choices);
  enableTables(output);
  enableCharts(output, data);
}

/** @param {SearchName} name */
function openSearch(name) {
  showTab(name);
  if (askedSearches.get(name)?.key !== keyOfSearch(name)) startSearch(name);
}

export function enableSearches() {
  one("[data-tab=result]").onclick = () => showTab("result");
  for (const panel of all(".search")) {
    const name = /** @type {SearchName} */ (panel.id);
    one(`[data-tab=${name}]`).onclick = () => openSearch(name);
    if (name !== "compare") one(".options", panel).onchange = () => startSearch(name);
  }
  // A decision that is selected shows its record.
  listed.listen(() => model.selected && !variantName(model.selected) && openSearch("compare"));
  opened.listen(() => askedSearches.forEach(asked => { delete asked.result; }));
  // A finished search is kept, as Undo may lead back to its text.
  changed.listen(() => {
    for (const [name, { stop, result }] of askedSearches) {
      if (result) continue;
      askedSearches.delete(name);
      stop.abort();
    }
    if (!model.selected || variantName(model.selected)) showTab("result");
  });
}
