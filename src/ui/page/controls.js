// The panel in which the selected part of the model is changed.
import { all, make, one } from "../../report/media/html/assets/dom.js";
import { connect, removePart } from "./drawing.js";
import { button, explained, prose, rebuild } from "./elements.js";
import { changeInWords, fieldsIn } from "./field.js";
import { parts, select, selected, selectNext } from "./parts.js";
import { editModel, outlined, refused } from "./session.js";
import { harmfulChange } from "./strength.js";

/** @typedef {import("./parts.js").Part} Part */

/** More related parts than this are only in the list of all. */
const MAX_CHIPS = 5;

const partList = /** @type {HTMLSelectElement} */ (one("#part"));
/** @type {Part | undefined} */
let shownPart;
const showMain = fieldsIn(one("#fields"), changeControl), showFurther = fieldsIn(one("#further div"), changeControl);

/**
 * @param {Change} change
 * @param {string} inWords
 * @param {import("./session.js").Step["kind"]} kind
 * @param {string} [next] the key of the part that is shown afterwards, unless the user has moved on
 */
async function applyChange({ id, value }, inWords, kind, next) {
  const asked = shownPart?.key, failure = await editModel([{ id, value }], inWords, { kind });
  one("#rejected").replaceChildren(...failure ? [make("p", { className: "note bad" }, explained(failure.diagnostics[0]))] : []);
  if (failure) showPart(shownPart);
  else if (next && asked === shownPart?.key) selectNext(next);
}

/** @type {import("./field.js").OnChange} */
function changeControl(control, value) {
  if (!shownPart) return;
  const { id } = control, { name, kind } = shownPart;
  if (control.kind === "name") return applyChange({ id, value }, `${name} renamed to ${value}`, "plain", `${kind}s.${value}`);
  const role = id.startsWith("slo.") ? "plain" : kind === "fault" || kind === "workload" ? "condition" : undefined;
  applyChange({ id, value }, `${name}: ${changeInWords(control, value)}`, role);
}

/**
 * A list that connects two boxes without a mouse.
 * @param {Part} part
 * @param {Part[]} others
 */
function connector(part, others) {
  const list = make("select", { ariaLabel: "Connect to" }, new Option("Connect to…"), ...others.map(({ name }) => new Option(name)));
  list.onchange = () => {
    connect(part, others[list.selectedIndex - 1]);
    list.selectedIndex = 0;
  };
  return list;
}

/**
 * @param {string} title
 * @param {Part[]} related
 */
function chips(title, related) {
  if (!related.length) return [];
  const rest = related.length - MAX_CHIPS;
  const buttons = related.slice(0, MAX_CHIPS).map(({ name, key }) => button(name, () => select(key), { className: "link" }));
  return [make("span", {}, title), ...buttons, ...rest > 0 ? [make("span", {}, `and ${rest} more`)] : []];
}

/** @param {Part | undefined} part */
function showPart(part) {
  if (part?.key !== shownPart?.key) one("#rejected").replaceChildren();
  shownPart = part;
  const names = (/** @type {Part[]} */ some) => some.map(({ key, name }) => [key, name]);
  const groups = Map.groupBy(parts, ({ kind }) => kind);
  rebuild(partList, names(parts), () => [...groups].map(([kind, members]) =>
    make("optgroup", { label: kind + "s" }, ...members.map(({ key, name }) => make("option", { value: key }, name)))));
  partList.value = part?.key ?? "";
  one("#kind").textContent = part?.kind ?? "part";
  const { key = "", kind = "", name = "", note = "", controls = [], more = [], actions = [], near = [] } = part ?? {};
  const faults = groups.get("fault") ?? [];
  one("#part-note").replaceChildren(...part?.isOwn ? [make("span", { className: "in-model" }, "The model does not have this. ")] : [], ...prose(note));
  showMain(controls);
  showFurther(more);
  one("#further").hidden = !more.length;
  if (more.some(({ inModel }) => inModel !== undefined)) one("#further").toggleAttribute("open", true);
  one("#further summary").textContent = `More: ${[...new Set(more.map(({ label }) => label.replace(/:.*| of .*/, "")))].join(", ")}`;
  const addFault = async (/** @type {Action} */ action) => {
    const fault = await harmfulChange(action).catch(error => { if (error.name !== "AbortError") throw error; });
    const next = key === shownPart?.key ? `faults.${faults.length}` : undefined;
    if (fault) applyChange(fault, `${name}: ${action.label.toLowerCase()}`, "condition", next);
  };
  rebuild(one("#actions"), [name, actions, faults.length], () => actions.map(action => button(action.label, () => addFault(action))));
  const ends = { service: ["service", "queue"], workload: ["service"], queue: ["service"] }[kind] ?? [];
  const others = parts.filter(other => ends.includes(other.kind) && other !== part);
  rebuild(one("#shaping"), [key, name, names(others)], () => [
    ...part && others.length ? [connector(part, others)] : [],
    ...part?.removal ? [button(kind === "call" ? "Remove the arrow" : "Remove", () => removePart(part))] : [],
  ]);
  const calls = parts.filter(other => near.includes(other.key))
    .map(call => ({ ...call, name: `from ${call.name}`.replace(`from ${name} → `, "to ").replace(` → ${name}.`, ": ") }));
  rebuild(one("#calls"), names(calls), () => chips("Calls", calls));
  rebuild(one("#faults"), names(faults), () => chips("Faults", faults));
}

/** @param {boolean} isOn */
function setControlsOn(isOn) {
  all("#side fieldset:not(#entry), [data-add]").forEach(set => set.toggleAttribute("disabled", !isOn));
}

export function enableControls() {
  selected.listen(({ part, isByUser }) => {
    showPart(part);
    if (isByUser) one("#controls").scrollIntoView({ block: "nearest" });
  });
  outlined.listen(() => setControlsOn(true));
  refused.listen(({ kind }) => setControlsOn(kind !== "model"));
  partList.onchange = () => select(partList.value);
}
