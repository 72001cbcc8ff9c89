// The questions that take many runs: each has a tab, which starts it and shows its report.
import { enableCharts } from "../../report/media/html/assets/charts.js";
import { all, make, one } from "../../report/media/html/assets/dom.js";
import { formatted } from "../../report/media/html/assets/figures.js";
import { enableTables } from "../../report/media/html/assets/tables.js";
import { enableChoices, tableQuestion } from "./choices.js";
import { remarkOnSearch } from "./diagnosis.js";
import { button, download, explained, notifyOf, parsed, prose } from "./elements.js";
import { unlessCancelled } from "./events.js";
import { select } from "./parts.js";
import { keyOfSubject } from "./scenario.js";
import { askAbout, changed, editModel, model, opened, selectScenario } from "./session.js";
import { fileStem } from "./share.js";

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

/** @param {SearchName} name */
async function search(name) {
  askedSearches.get(name)?.stop.abort();
  const panel = one(`#${name}`), output = one(".output", panel), key = keyOfSubject(model), stop = new AbortController();
  const question = name === "compare" ? tableQuestion() : { about: { ...model }, request: requestOf(panel) };
  askedSearches.delete(name);
  if (!question) return output.replaceChildren(make("p", {}, "Tick a setting or a scenario, or keep your edits as one."));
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
  const reply = await askAbout(name, question.request, question.about, { signal: stop.signal, onProgress, render });
  stop.signal.throwIfAborted();
  if (reply.error) return output.replaceChildren(...reply.error.diagnostics.map(reason => make("p", { className: "note" }, explained(reason))));
  askedSearches.set(name, { key, stop, result: reply.result });
  showReport(name, reply.result, reply.report ?? "", reply.markdown);
  if (!panel.hidden) showTab(name);
}

/** @param {SearchName} name */
const startSearch = name => unlessCancelled(search(name));

/**
 * Buttons that write what a search has found into the model: its advice, or the faults of a weakness.
 * @param {SearchName} name
 * @param {Advised} result
 */
function offersOf(name, result) {
  /** @type {(label: string, inWords: string, values: [string, unknown][]) => HTMLElement} */
  const offer = (label, inWords, values) => button(label, async () => {
    if (name === "weakest") selectScenario(undefined);
    const failure = await editModel(values.map(([id, value]) => ({ id, value: String(value) })), inWords, name === "weakest" ? { kind: "condition" } : {});
    if (failure) notifyOf("This cannot be written into the text.", failure);
  });
  const { patch, settings, export: files } = result.remedy ?? result;
  const diff = files?.diff ? [button("Download the diff of your files", () => download("files.patch", files.diff))] : [];
  if (patch && settings) return [offer("Apply to the model", `as ${name} advises`, Object.entries(settings)), ...diff];
  return (result.weaknesses ?? []).flatMap(({ scenario }) => scenario ?? []).slice(0, MAX_WEAKNESSES).map(({ name, yaml }) =>
    // A scenario has a line for each path that it sets, and then one for its faults.
    offer(`Watch ${name}`, name, [...yaml.matchAll(/^ *([\w.]+): (.+)$/gm)].map(([, path, value]) => [path, value])));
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
  enableTables(output);
  enableCharts(output, data);
}

export function enableSearches() {
  enableChoices();
  one("[data-tab=result]").onclick = () => showTab("result");
  for (const panel of all(".search")) {
    const name = /** @type {SearchName} */ (panel.id);
    one(`[data-tab=${name}]`).onclick = () => {
      showTab(name);
      if (askedSearches.get(name)?.key !== keyOfSubject(model)) startSearch(name);
    };
    one(".options", panel).onchange = () => startSearch(name);
  }
  opened.listen(() => askedSearches.forEach(asked => { delete asked.result; }));
  // A finished search is kept, as Undo may lead back to its text.
  changed.listen(() => {
    for (const [name, { stop, result }] of askedSearches) {
      if (result) continue;
      askedSearches.delete(name);
      stop.abort();
    }
    showTab("result");
  });
}
