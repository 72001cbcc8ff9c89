// What the tab with the decision record asks, and the controls around the record.
import { make, one } from "../../report/media/html/assets/dom.js";
import { button, notifyOf, rebuild } from "./elements.js";
import { currentDecision, entries } from "./entries.js";
import { editModel, listed, selectEntry } from "./session.js";

const scenarioNames = () => entries.variants.filter(({ decision }) => !decision).map(({ name }) => name);

/** The request of `compare`; nothing if the model has nothing to compare. */
export function recordRequest() {
  const decision = currentDecision()?.name;
  return decision ? { decision } : entries.variants.length ? { scenario: ["all"] } : undefined;
}

/**
 * The button for fixes is for the first scenario in which all options miss an SLO, or else the unchanged model does.
 * @param {Advised} result
 * @param {(replications: number) => void} runAgain
 * @param {() => void} showResult
 */
export function recordButtons(result, runAgain, showResult) {
  const rows = result.by_scenario?.scenarios ?? [{ name: "", settings: result.settings, replications: result.replications }];
  const misses = (/** @type {typeof rows[0]} */ row) => /** @type {Judged[]} */ (row.settings ?? []).map(each => each.objectives?.verdict === "missed");
  const missed = rows.find(row => misses(row).every(Boolean)) ?? rows.find(row => misses(row)[0]);
  const scenario = scenarioNames().find(name => name === missed?.name), runs = 2 * Math.max(...rows.map(row => row.replications ?? 1));
  const findFixes = () => selectEntry(scenario ? { scenario } : undefined).then(showResult);
  return [
    button(`Compare with ${runs} runs of each`, () => runAgain(runs)),
    ...missed ? [button(scenario ? `Find fixes for ${scenario}` : "Find fixes", findFixes)] : [],
  ];
}

function showTicks() {
  const decision = currentDecision(), names = decision ? scenarioNames() : [];
  const tickOf = (/** @type {string} */ name) => {
    const box = make("input", { type: "checkbox", checked: decision?.scenarios?.includes(name) ?? true }), within = { decision: decision?.name };
    box.onchange = async () => {
      const change = { id: box.checked ? "entry face" : "entry skip", value: name };
      const failure = await editModel([change], `the scenarios of ${decision?.name}`, { within, select: within, kind: "plain" });
      if (failure) notifyOf("The scenarios cannot be changed.", failure);
    };
    return make("label", {}, box, ` ${name}`);
  };
  one("#compare h2").textContent = decision?.question ?? "Which setting is best?";
  one("#faced").hidden = !names.length;
  rebuild(one("#faced div"), [decision?.name, decision?.scenarios, names], () => names.map(tickOf), false);
}

export function enableRecord() {
  listed.listen(showTicks);
}
