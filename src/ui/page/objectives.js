// The objectives of all workloads, and a proposal for a model that has none.
import { one } from "../../report/html/assets/dom.js";
import { button, notifyOf } from "./elements.js";
import { changeInWords, fieldsIn } from "./field.js";
import { PERCENTS, ROUND_NUMBERS } from "./quantity.js";
import { viewed } from "./runs.js";
import { editModel, outlined } from "./session.js";

/**
 * Round objectives that allow about twice the failures and twice the p99 that were seen.
 * @param {number} availability
 * @param {number} p99 in milliseconds
 * @returns {Change[]}
 */
export function proposedObjectives(availability, p99) {
  const least = Math.min(99.9, 100 - 180 * (1 - availability)), most = ROUND_NUMBERS.find(stop => stop >= 2 * p99) ?? Math.ceil(2 * p99);
  return [
    { id: "slo.availability", value: `${Math.max(90, PERCENTS.findLast(stop => stop <= least) ?? 0)}%` },
    { id: "slo.latency.p99", value: most < 1000 ? `${most}ms` : `${most / 1000}s` },
  ];
}

export function enableObjectives() {
  /** @type {Control[]} */
  let controls = [];
  const show = fieldsIn(one("#objectives div"), async (control, value) => {
    const failure = await editModel([{ id: control.id, value }], changeInWords(control, value), { kind: "plain" });
    if (!failure) return;
    notifyOf("This cannot be set.", failure);
    show(controls);
  });
  outlined.listen(({ outline }) => {
    show(controls = outline.objectives);
    if (outline.has_objectives) one("#objectives p").replaceChildren();
  });
  viewed.listen(({ view: { availability, p99_ms }, setting }) => {
    if (setting.outline.has_objectives || availability === null || p99_ms === null) return;
    const changes = proposedObjectives(availability, p99_ms), set = () => editModel(changes, "objectives set", { kind: "plain" });
    one("#objectives p").replaceChildren("Proposed from this run: ", button(`set ${changes[0].value} and ${changes[1].value}`, set, { className: "link" }));
  });
}
