// The services, calls and faults of the model, and which of them is selected.
import { button } from "./elements.js";
import { Topic } from "./events.js";
import { viewed } from "./runs.js";
import { opened, outlined } from "./session.js";

/**
 * @typedef {object} Part
 * @property {string} key stays the same while the model is edited
 * @property {string} kind
 * @property {string} name
 * @property {string} note
 * @property {number | null} line
 * @property {Control[]} controls
 * @property {Outline["nodes"][number]["actions"]} actions
 * @property {string[]} near the keys of its calls, or of those along the same arrow
 */

/** @type {Part[]} */
export let parts = [];
/** @type {Topic<{part: Part | undefined, isByUser: boolean}>} Also sent when the values of the part may be new. */
export const selected = new Topic();

/** @type {string | undefined} */
let selectedKey;

/** @param {{kind: string, name: string}} node */
export const keyOfNode = ({ kind, name }) => `${kind} ${name}`;
/** @param {{name: string}} call */
export const keyOfCall = ({ name }) => `call ${name}`;

/**
 * @param {Outline} outline
 * @returns {Part[]}
 */
function partsOf({ nodes, links, faults }) {
  const callsAt = nodes.map(() => /** @type {string[]} */ ([]));
  for (const { from, to, calls } of links) new Set([from, to]).forEach(end => callsAt[end].push(...calls.map(keyOfCall)));
  return [
    ...nodes.map((node, at) => ({ ...node, key: keyOfNode(node), note: "", near: callsAt[at] })),
    ...links.flatMap(({ calls }) => calls.map(call => ({
      ...call, key: keyOfCall(call), kind: "call", name: call.name.replace("->", " → "), actions: [],
      line: call.controls.find(control => control.line)?.line ?? null,
      near: calls.filter(other => other !== call).map(keyOfCall),
    }))),
    ...faults.map(fault => ({
      ...fault, key: fault.id, kind: "fault", name: fault.label, note: "", near: [],
      actions: [{ label: "Remove", id: fault.id, value: "" }],
    })),
  ];
}

/** @param {string | undefined} key */
export function select(key, isByUser = true) {
  selectedKey = key;
  selected.send({ part: parts.find(part => part.key === key) ?? parts.find(part => part.kind === "service"), isByUser });
}

/**
 * A button that shows the control of a path in the model, if there is one.
 * @param {string} path
 */
export function controlLink(path) {
  const part = parts.find(({ controls }) => controls.some(({ id }) => id === path || id.startsWith(path + ".")));
  return part && button(path, () => select(part.key), { className: "link", title: `Show the controls of ${part.name}` });
}

export function enableParts() {
  opened.listen(() => {
    parts = [];
    select(undefined, false);
  });
  outlined.listen(({ outline }) => {
    parts = partsOf(outline);
    select(selectedKey, false);
  });
  // Until the user chooses, the service that is busiest at its peak is shown.
  viewed.listen(({ view, setting: { outline } }) => {
    if (selectedKey) return;
    const peaks = view.timeline.nodes.map(({ busy }) => Math.max(-1, ...busy.map(Number)));
    const busiest = outline.nodes[peaks.indexOf(Math.max(...peaks))];
    if (busiest) select(keyOfNode(busiest), false);
  });
}
