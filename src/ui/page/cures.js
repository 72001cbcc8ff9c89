// Searches for fixes while the user looks at a result, and offers those that it has tried.
import { make, one } from "../../report/media/html/assets/dom.js";
import { button, explained, fold, listOf, notifyOf, plural, prose } from "./elements.js";
import { addEntry } from "./entries.js";
import { pause, unlessCancelled } from "./events.js";
import { giveWayTo, viewed } from "./runs.js";
import { askAbout, changed, editModel, homeOfFixes, model, opened } from "./session.js";
import { keyOfSubject } from "./subject.js";

/** How long a text must stay before the search starts. */
const SETTLE_MS = 400;

/** @type {Map<string, Cures>} By the text and the selection. */
const knownCures = new Map();
/** @type {AbortController | undefined} Of the search for the present text. */
let cureSearch;

/** @param {Cures["cures"][number]} cure */
function cureRow({ change, result, is_enough, is_given, details, drawbacks, sets }) {
  const summary = make("summary", {}, make("b", {}, ...prose(change)), ": ", make("span", { className: is_enough ? "good" : "warn" }, result),
    ...drawbacks.length ? [make("span", { className: "warn" }, ` · ${plural(drawbacks.length, "trade-off")}`)] : []);
  const changes = sets.map(([path, value]) => ({ id: `set ${path}`, value }));
  const apply = button(model.selected?.scenario ? "Apply to the model" : "Apply", async () => {
    const failure = await editModel(changes, change, { caveats: drawbacks, within: homeOfFixes() });
    if (failure) notifyOf("The fix cannot be written into the text.", failure);
  }, { className: "primary" });
  const add = homeOfFixes() || is_given ? [] : [button("Add as an option", () => addEntry("option", "fix", changes))];
  return make("div", { className: "cure" }, apply, ...add, make("details", {}, summary, listOf([...details, ...drawbacks.map(words => `trade-off: ${words}`)])));
}

/** @param {Cures} found */
function showCures({ outcome, cures, notes }) {
  const [first, ...others] = cures.map(cureRow);
  const title = others.length ? `${others.length} other ${others.length > 1 ? "fixes" : "fix"}, and what else was tried` : "What was tried";
  one("#cures").replaceChildren(...outcome ? [make("p", {}, outcome + ".", notes.length ? " The SLOs may ask for more than this load or fault allows." : "")] : [], ...first ? [first] : [],
    ...notes.length ? [fold(title, ...others, listOf(notes))] : []);
}

async function searchCures() {
  const about = { ...model }, known = knownCures.get(keyOfSubject(about)), own = cureSearch = new AbortController(), began = performance.now();
  if (known) return showCures(known);
  const state = make("span", {}, "Searching for fixes"), stop = button("Stop", () => {
    own.abort();
    one("#cures").replaceChildren(make("p", { className: "cure" }, button("Search for fixes", () => unlessCancelled(searchCures()))));
  });
  const found = make("div", { className: "so-far" });
  one("#cures").replaceChildren(found, make("p", { className: "cure soft" }, state, stop));
  await pause(SETTLE_MS);
  const onProgress = (/** @type {number} */ _, /** @type {string[]} */ soFar) => {
    state.textContent = `Searching for fixes (${Math.round((performance.now() - began) / 1000)} s)`;
    found.replaceChildren(...soFar.map(line => make("p", {}, ...prose(line))));
  };
  const reply = await askAbout("cures", {}, about, { signal: own.signal, onProgress });
  own.signal.throwIfAborted();
  if (reply.error) return one("#cures").replaceChildren(make("p", {}, "No fix was tried: ", explained(reply.error.diagnostics[0])));
  knownCures.set(keyOfSubject(about), reply.result);
  showCures(reply.result);
}

function forgetCures() {
  cureSearch?.abort();
  cureSearch = undefined;
  one("#cures").replaceChildren();
}

export function enableCures() {
  opened.listen(() => knownCures.clear());
  changed.listen(forgetCures);
  viewed.listen(({ view, setting }) => {
    if (setting.text !== model.text) return;
    if (!view.needs_cure) forgetCures();
    else if (!cureSearch) giveWayTo(unlessCancelled(searchCures()));
  });
}
