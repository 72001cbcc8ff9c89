// One control of a service, a call or a fault.
import { make } from "../../report/html/assets/dom.js";
import { button } from "./elements.js";

/** Up to here, a count is stepped by one; above, it is doubled and halved. */
const SMALL_COUNT = 8;

/**
 * The next larger or smaller value.
 * @param {Control["kind"]} kind
 * @param {string} value
 * @param {boolean} isUp
 */
function stepped(kind, value, isUp) {
  if (!value) return kind === "count" ? "100" : "1s";
  if (kind === "duration") {
    const nanoseconds = { ns: 1, us: 1e3, ms: 1e6, s: 1e9, m: 60e9, h: 3600e9, d: 86_400e9 };
    const terms = [...value.matchAll(/([\d.]+)(ns|us|ms|s|m|h|d)/g)];
    const old = terms.reduce((sum, [, number, unit]) => sum + Number(number) * nanoseconds[/** @type {"s"} */ (unit)], 0);
    const next = Math.ceil(isUp ? old * 2 || 1e9 : old / 2);
    const [unit, size] = Object.entries(nanoseconds).findLast(([, size]) => next >= size && next % (size / 10) === 0) ?? ["ns", 1];
    return terms.length ? `${next / size}${unit}` : value;
  }
  const count = Number(value);
  if (Number.isNaN(count)) return value;
  if (isUp) return String(count < SMALL_COUNT ? count + 1 : count * 2);
  return String(count > SMALL_COUNT ? Math.max(SMALL_COUNT, Math.round(count / 2)) : Math.max(1, count - 1));
}

/**
 * @param {Control} control
 * @returns {HTMLElement & {value: string}}
 */
function inputOf({ kind, optional, options }) {
  if (kind === "choice") return make("select", {}, ...options.map(value => new Option(value)));
  if (kind === "switch") return make("input", { type: "checkbox", role: "switch" });
  return make("input", { type: "text", placeholder: optional ? "none" : "", autocomplete: "off" });
}

/**
 * @param {Control} control
 * @param {(value: string) => void} onChange
 * @returns {{row: HTMLElement, show: (control: Control) => void}}
 */
export function fieldOf(control, onChange) {
  const { kind, label } = control, input = inputOf(control), id = input.id = `field-${label.replace(/\W/g, "-")}`;
  const checkbox = kind === "switch" ? /** @type {HTMLInputElement} */ (input) : undefined;
  let isTyping = false;
  const commit = () => {
    isTyping = false;
    onChange(checkbox ? (checkbox.checked ? "on" : "") : input.value.trim());
  };
  const step = (/** @type {boolean} */ isUp) => {
    input.value = stepped(kind, input.value.trim(), isUp);
    commit();
  };
  input.oninput = () => { isTyping = true; };
  input.onchange = commit;
  const box = make("div", { className: "field" }, input);
  if (kind === "count" || kind === "duration") {
    box.prepend(button("−", () => step(false), { ariaLabel: `lower ${label}`, tabIndex: -1 }));
    box.append(button("+", () => step(true), { ariaLabel: `raise ${label}`, tabIndex: -1 }));
    input.onkeydown = event => {
      if (event.key !== "ArrowUp" && event.key !== "ArrowDown") return;
      event.preventDefault();
      step(event.key === "ArrowUp");
    };
  }
  const guess = make("small", { className: "guess" });
  return {
    row: make("div", { className: "row" }, make("div", {}, make("label", { htmlFor: id }, label), guess), box),
    show({ value, assumed }) {
      guess.textContent = assumed ? `assumed: ${assumed}` : "";
      if (checkbox) checkbox.checked = Boolean(value);
      else if (!isTyping || input !== document.activeElement) input.value = value;
    },
  };
}
