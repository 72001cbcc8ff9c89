// The panel in which the selected part of the model is changed.
import { all, make, one } from "../../report/html/assets/dom.js";
import { button, explained, prose } from "./elements.js";
import { fieldOf } from "./field.js";
import { parts, select, selected } from "./parts.js";
import { editModel, isEditing, outlined, refused } from "./session.js";

/** @typedef {import("./parts.js").Part} Part */

/** More related parts than this are only in the list of all. */
const MAX_CHIPS = 5;

const partList = /** @type {HTMLSelectElement} */ (one("#part"));
/** @type {Part | undefined} */
let shownPart;
/** @type {ReturnType<typeof fieldOf>[]} */
let shownFields = [];
/** @type {Map<HTMLElement, string>} What each element was last built from. */
const builtFrom = new Map();

/**
 * Builds the content of an element only if it is another one, so that the focus and a click under way are not lost.
 * @param {HTMLElement} element
 * @param {unknown} source
 * @param {() => (Node | string)[]} build
 */
function rebuild(element, source, build) {
  const text = JSON.stringify(source);
  if (builtFrom.get(element) === text) return;
  builtFrom.set(element, text);
  const hadFocus = element.contains(document.activeElement);
  element.replaceChildren(...build());
  if (hadFocus) partList.focus();
}

/**
 * @param {Change} change
 * @param {string} inWords
 */
async function applyChange({ id, value }, inWords) {
  const failure = await editModel([{ id, value }], inWords);
  one("#rejected").replaceChildren(...failure ? [make("p", { className: "note bad" }, explained(failure.diagnostics[0]))] : []);
  if (failure) showValues();
}

/**
 * @param {number} at the position of the control
 * @param {string} value
 */
function changeControl(at, value) {
  if (!shownPart) return;
  const { id, label, kind, value: old } = shownPart.controls[at], empty = kind === "switch" ? "off" : "none";
  applyChange({ id, value }, `${shownPart.name}: ${label} ${old || empty} → ${value || empty}`);
}

function showValues() {
  if (!isEditing()) shownPart?.controls.forEach((control, at) => shownFields[at].show(control));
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
  const { key = "", name = "", note = "", controls = [], actions = [], near = [] } = part ?? {};
  one("#part-note").replaceChildren(...prose(note || (part && !controls.length && !near.length ? "Change it in the text below." : "")));
  rebuild(one("#fields"), [key, controls.map(({ label, kind, options }) => [label, kind, options])], () => {
    shownFields = controls.map((control, at) => fieldOf(control, value => changeControl(at, value)));
    return shownFields.map(field => field.row);
  });
  rebuild(one("#actions"), [name, actions], () =>
    actions.map(action => button(action.label, () => applyChange(action, `${name}: ${action.label.toLowerCase()}`))));
  const calls = parts.filter(other => near.includes(other.key))
    .map(call => ({ ...call, name: ` ${call.name}`.replace(` ${name} → `, "→ ").replace(`→ ${name}.`, "→ ").trim() }));
  const faults = groups.get("fault") ?? [];
  rebuild(one("#calls"), names(calls), () => chips("Calls", calls));
  rebuild(one("#faults"), names(faults), () => chips("Faults", faults));
  showValues();
}

/** @param {boolean} isOn */
function setControlsOn(isOn) {
  all("#side fieldset").forEach(set => set.toggleAttribute("disabled", !isOn));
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
