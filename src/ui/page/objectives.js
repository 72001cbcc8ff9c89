// The objectives of all workloads, and a proposal for a model that has none.
import { all, one } from "../../report/media/html/assets/dom.js";
import { button, notifyOf } from "./elements.js";
import { besideModel, changeInWords, fieldsIn } from "./field.js";
import { keyOfNode, select } from "./parts.js";
import { PERCENTS, ROUND_NUMBERS } from "./quantity.js";
import { viewed } from "./runs.js";
import { editModel, outlined } from "./session.js";

/** A short recording cannot show that a higher availability is met. */
const MAX_PROPOSED = 99.5;
/** So many workloads have the fields of their own SLOs here, and so many others a link to theirs. */
const MAX_OWN_SLOS = 2, MAX_SLO_LINKS = 3;

/** @param {{name: string, more: Control[]}} workload */
const slosOf = ({ name, more }) => more.filter(({ id }) => id.startsWith("slo.")).map(control => ({ ...control, label: control.label.replace("SLO", name) }));

/**
 * Round objectives with room for half as many failures again, and for twice the latency. A workload that fails more than
 * the others gets its own, so that it does not lower theirs.
 * @param {[workload: string, share: number][]} availabilities
 * @param {number} p99 in milliseconds
 * @returns {Change[]}
 */
export function proposedObjectives(availabilities, p99) {
  const leastOf = (/** @type {number} */ share) => PERCENTS.findLast(stop => stop <= Math.max(90, Math.min(MAX_PROPOSED, 100 - 150 * (1 - share))));
  const usual = leastOf(availabilities.length ? Math.max(...availabilities.map(([, share]) => share)) : 1);
  const most = ROUND_NUMBERS.find(stop => stop >= 2 * p99) ?? Math.ceil(2 * p99);
  return [
    { id: "slo.availability", value: `${usual}%` },
    { id: "slo.latency.p99", value: most < 1000 ? `${most}ms` : `${most / 1000}s` },
    ...availabilities.flatMap(([name, share]) => leastOf(share) === usual ? [] : { id: `slo.workloads.${name}.availability`, value: `${leastOf(share)}%` }),
  ];
}

export function enableObjectives() {
  /** @type {Control[][]} Those of all workloads, and those of single ones. */
  let controls = [];
  const groups = all("#objectives > div").map(group => fieldsIn(group, async (control, value) => {
    const kind = control.id.startsWith("slo.") ? "plain" : "shape";
    const failure = await editModel([{ id: control.id, value }], changeInWords(control, value), { kind });
    if (!failure) return;
    notifyOf("This cannot be set.", failure);
    show();
  }));
  const show = () => { groups.forEach((showGroup, at) => showGroup(controls[at])); };
  outlined.listen(({ outline, base }) => {
    const workloads = outline.nodes.filter(({ kind }) => kind === "workload");
    const own = workloads.filter(node => slosOf(node).some(({ value }) => value)).slice(0, MAX_OWN_SLOS);
    controls = [besideModel(outline.objectives, base?.objectives), besideModel(own.flatMap(slosOf), base?.nodes.flatMap(slosOf))];
    show();
    Object.assign(all("#objectives > :first-child .row").at(-1)?.dataset ?? {}, { name: "run duration", standsFor: "--set run.duration" });
    const others = workloads.length > 1 ? workloads.filter(node => !own.includes(node)) : [];
    const links = others.slice(0, MAX_SLO_LINKS).map(node => button(node.name, () => select(keyOfNode(node)), { className: "link" }));
    one("#objectives p").replaceChildren(...links.length ? ["Own SLOs for", ...links, others.length > MAX_SLO_LINKS ? "…" : ""] : []);
  });
  viewed.listen(({ view: { availability, p99_ms }, setting }) => {
    if (setting.outline.has_objectives || p99_ms === null) return;
    const changes = proposedObjectives(Object.entries(availability), p99_ms);
    const set = () => editModel(changes, "SLOs set", { kind: "plain" });
    one("#objectives p").replaceChildren("Proposed from this run: ", button(`set ${changes[0].value} and ${changes[1].value}`, set, { className: "link" }));
  });
}
