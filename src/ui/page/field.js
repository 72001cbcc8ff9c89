// The controls of a service, a call, a fault or the objectives.
import { make } from "../../report/media/html/assets/dom.js";
import { button } from "./elements.js";
import { normalized, stepped } from "./quantity.js";
import { isEditing } from "./session.js";

/** @typedef {(control: Control, value: string) => unknown} OnChange */

let fieldCount = 0;

/**
 * @param {Control} control
 * @returns {HTMLElement & {value: string}}
 */
function inputOf({ kind, optional, options }) {
  if (kind === "choice") return make("select", {}, ...options.map(value => new Option(value || "not stated", value)));
  if (kind === "switch") return make("input", { type: "checkbox", role: "switch" });
  return make("input", { type: "text", placeholder: optional ? "none" : "", autocomplete: "off" });
}

/**
 * @param {Control} control
 * @param {OnChange} onChange
 */
function fieldOf(control, onChange) {
  const { kind, label } = control, input = inputOf(control), id = input.id = `field-${fieldCount++}`;
  const checkbox = kind === "switch" ? /** @type {HTMLInputElement} */ (input) : undefined;
  let isTyping = false;
  const typed = () => normalized(kind, input.value, control.value);
  const commit = () => {
    isTyping = false;
    onChange(control, checkbox ? (checkbox.checked ? control.options[0] ?? "on" : "") : typed());
  };
  const step = (/** @type {boolean} */ isUp) => {
    input.value = stepped(kind, typed(), isUp);
    commit();
  };
  input.oninput = () => { isTyping = true; };
  input.onchange = commit;
  input.onfocus = () => input instanceof HTMLInputElement && input.select();
  const box = make("div", { className: `field of-${kind}` }, input);
  if (!["switch", "choice", "name", "text"].includes(kind)) {
    box.prepend(button("−", () => step(false), { ariaLabel: `lower ${label}`, tabIndex: -1 }));
    box.append(button("+", () => step(true), { ariaLabel: `raise ${label}`, tabIndex: -1 }));
    input.onkeydown = event => {
      if (event.key !== "ArrowUp" && event.key !== "ArrowDown") return;
      event.preventDefault();
      step(event.key === "ArrowUp");
    };
  }
  const guess = make("small", { className: "guess" });
  const original = make("small", { className: "in-model" });
  return {
    row: make("div", { className: "row" }, make("div", {}, make("label", { htmlFor: id }, label), guess, original), box),
    /** @param {Control} now */
    show(now) {
      const isWaiting = isEditing() && now.id === control.id && now !== control;
      control = now;
      guess.textContent = now.assumed ? `assumed: ${now.assumed}` : "";
      original.textContent = now.inModel === undefined ? "" : `model: ${valueInWords(kind, now.inModel)}`;
      if (isWaiting) return;
      if (checkbox) checkbox.checked = Boolean(now.value);
      else if (input.value !== now.value && (!isTyping || input !== document.activeElement)) input.value = now.value;
    },
  };
}

/**
 * Returns a function that shows controls in an element. A field that was there before stays, with its focus.
 * @param {HTMLElement} element
 * @param {OnChange} onChange
 */
export function fieldsIn(element, onChange) {
  /** @type {Map<string, ReturnType<typeof fieldOf>>} */
  let fields = new Map();
  return (/** @type {Control[]} */ controls) => {
    const old = fields;
    fields = new Map(controls.map(control => {
      const key = `${control.kind} ${control.label}`, field = old.get(key) ?? fieldOf(control, onChange);
      field.show(control);
      return [key, field];
    }));
    old.forEach(({ row }, key) => fields.has(key) || row.remove());
    [...fields.values()].forEach(({ row }, at) => element.children[at] === row || element.insertBefore(row, element.children[at] ?? null));
  };
}

/**
 * @param {Control["kind"]} kind
 * @param {string} value
 */
const valueInWords = (kind, value) => kind === "switch" ? (value ? "on" : "off") : value || "none";

/**
 * `workers 8 → 16`.
 * @param {Control} control
 * @param {string} value
 */
export const changeInWords = ({ label, kind, value: old }, value) => `${label} ${valueInWords(kind, old)} → ${valueInWords(kind, value)}`;

/**
 * The controls of an option or a scenario, each with its value in the model where that is another.
 * @param {Control[]} controls
 * @param {Control[]} [ofModel]
 */
export const besideModel = (controls, ofModel) => controls.map(control => {
  const inModel = ofModel?.find(({ label }) => label === control.label)?.value ?? "";
  return ofModel && inModel !== control.value ? { ...control, inModel } : control;
});
