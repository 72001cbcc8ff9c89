// The boxes, arrows, nodes and faults of the model, and which of them is selected.
import { all } from "../../report/media/html/assets/dom.js";
import { parsed } from "./elements.js";
import { Topic } from "./events.js";
import { besideModel } from "./field.js";
import { viewed } from "./runs.js";
import { opened, outlined } from "./session.js";

/**
 * @typedef {object} Part
 * @property {string} key stays the same while the model is edited; that of a box or a fault is its path
 * @property {string} kind
 * @property {string} name
 * @property {string} [note]
 * @property {number | null} line
 * @property {Control[]} controls
 * @property {Control[]} [more]
 * @property {Action[]} [actions] add faults
 * @property {Change} [removal]
 * @property {boolean} [isOwn] whether only the selected option or scenario has it
 * @property {number[]} [boxes] its own, or those at its ends, as positions in the outline
 * @property {string[]} [near] the keys of its calls, or of those along the same arrow
 */

/** With more endpoints than this, their times are among the further settings. */
const MAX_TIMES = 3;

/** @type {Part[]} */
export let parts = [];
/** @type {Topic<{part: Part | undefined, isByUser: boolean}>} Also sent when the values of the part may be new. */
export const selected = new Topic();

/** @type {string | undefined} */
let selectedKey;

/** @param {{kind: string, name: string}} node */
export const keyOfNode = ({ kind, name }) => `${kind}s.${name}`;
/** @param {{name: string}} call */
const keyOfCall = ({ name }) => `call ${name}`;
export const selectedPart = () => parts.find(part => part.key === selectedKey) ?? parts.find(part => part.kind === "service");

/**
 * @param {Outline} outline
 * @returns {Part[]}
 */
const boxesOf = ({ nodes, links }) => nodes.map((node, at) => {
  const key = keyOfNode(node), { name, line, times } = node, isFew = times.length <= MAX_TIMES;
  const isMain = (/** @type {Control} */ { id }) => id.startsWith("slo.") || id.endsWith(".size");
  /** @type {Control} */
  const naming = { id: `rename ${key}`, value: name, label: "name", kind: "name", options: [], optional: false, assumed: null, line };
  return {
    ...node, key, boxes: [at], removal: { id: `remove ${key}`, value: "" },
    note: node.kind === "workload" && !node.controls.length ? "Their rate changes over time; Load scales it." : "",
    controls: [naming, ...isFew ? times : [], ...node.caches.flatMap(cache => cache.controls), ...node.controls, ...node.more.filter(isMain)],
    more: [...node.more.filter(control => !isMain(control)), ...isFew ? [] : times],
    near: links.filter(({ from, to }) => from === at || to === at).flatMap(({ calls }) => calls.map(keyOfCall)),
  };
});

/**
 * @param {Outline} outline
 * @returns {Part[]}
 */
const arrowsOf = ({ nodes, links, diagram }) => all("g.link", parsed(diagram)).flatMap(/** @returns {Part[]} */ ({ dataset }) => {
  const boxes = [Number(dataset.from), Number(dataset.to)], [from, to] = boxes.map(at => nodes[at]);
  const [owner, other] = from.kind === "store" ? [to, from] : [from, to], name = `${from.name} → ${to.name}`;
  const removal = owner.kind === "service" ? { id: `disconnect ${keyOfNode(owner)}`, value: keyOfNode(other) } : undefined;
  const calls = links.find(link => link.from === boxes[0] && link.to === boxes[1])?.calls ?? [];
  const note = removal ? "" : `To move it, drag from ${from.name} to another service.`;
  const controls = to.kind === "service" ? from.controls.filter(({ id }) => id.endsWith(".transaction.protocol")) : [];
  if (!calls.length) return [{ key: `arrow ${name}`, kind: "arrow", name, note, line: owner.line, controls, removal, boxes }];
  const cached = from.caches.filter(cache => cache.callees.includes(to.name)).flatMap(cache => cache.controls);
  return calls.map(call => ({
    ...call, key: keyOfCall(call), kind: "call", name: call.name.replace("->", " → "), removal, boxes,
    controls: [...call.controls, ...cached],
    line: call.controls.find(control => control.line)?.line ?? null,
    near: calls.filter(each => each !== call).map(keyOfCall),
  }));
});

/** @param {Outline} outline */
const partsOf = outline => [
  ...boxesOf(outline),
  ...arrowsOf(outline),
  ...outline.faults.map(fault => ({ ...fault, key: fault.id, kind: "fault", name: fault.label, removal: { id: fault.id, value: "" } })),
  ...outline.machines.map(machine => ({ ...machine, key: `node ${machine.name}`, kind: "node" })),
];

/**
 * A part of an option or a scenario, which shows where it differs from the model.
 * @param {Part} part
 * @param {Part[]} ofModel
 * @returns {Part}
 */
function comparedPart(part, ofModel) {
  // The position and the time of a fault may differ, and so may the policy of a call.
  const identity = (/** @type {Part} */ { kind, name }) => `${kind} ${name.replace(/ at \S+$| \(.*\)$/, "")}`;
  const alike = ofModel.filter(each => identity(each) === identity(part)), same = alike.find(({ key }) => key === part.key) ?? alike[0];
  if (!same || part.kind === "fault" && same.key !== part.key && ofModel.every(({ key }) => key !== part.key)) return { ...part, isOwn: true };
  const controls = [...same.controls, ...same.more ?? []];
  return { ...part, controls: besideModel(part.controls, controls), more: part.more && besideModel(part.more, controls) };
}

/** @param {string | undefined} key */
export function select(key, isByUser = true) {
  selectedKey = key;
  selected.send({ part: selectedPart(), isByUser });
}

/** @param {string} key of a part that the next outline will have */
export function selectNext(key) {
  selectedKey = key;
}

export function enableParts() {
  opened.listen(() => {
    parts = [];
    select(undefined, false);
  });
  outlined.listen(({ outline, base }) => {
    const ofModel = base && partsOf(base);
    parts = partsOf(outline).map(part => ofModel ? comparedPart(part, ofModel) : part);
    select(selectedKey, false);
  });
  // Until the user chooses, the box with the trouble is shown, or else the service that is busiest at its peak.
  viewed.listen(({ view, setting: { outline } }) => {
    if (selectedKey || document.activeElement?.closest("#controls")) return;
    const peaks = view.timeline.nodes.map(({ busy }) => Math.max(-1, ...busy.map(Number)));
    const first = outline.nodes[view.diagnosis?.path[0] ?? peaks.indexOf(Math.max(...peaks))];
    if (first) select(keyOfNode(first), false);
  });
}
