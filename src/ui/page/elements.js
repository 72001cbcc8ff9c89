// Elements that several parts of the page make.
import { all, make, one } from "../../report/media/html/assets/dom.js";
import { codeOrControl } from "./hints.js";

/**
 * The only way in which markup enters the page. It is for what the engine has drawn, in which all names are escaped.
 * @param {string} html
 */
export function parsed(html) {
  const { body } = new DOMParser().parseFromString(html, "text/html");
  // Remove shell commands, with the headings and folds that introduce them.
  const commands = ".facts:has(.copy), #recommendations > :is(h3:last-of-type, h3:last-of-type ~ *), details:has(> summary + .facts:last-child)";
  all(commands, body).forEach(command => command.remove());
  for (const code of all("code:not(pre *)", body)) code.replaceWith(...codeOrControl(code.textContent));
  return body;
}

/**
 * @param {string} label
 * @param {() => void} onclick
 * @param {Partial<HTMLButtonElement>} [more]
 */
export const button = (label, onclick, more) => make("button", { type: "button", onclick, ...more }, label);

/**
 * @template {keyof SVGElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, string | number>} attributes
 */
export function drawn(tag, attributes) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  return element;
}

/**
 * A sentence of the engine, with what it has in backquotes as code.
 * @param {string} text
 */
export function prose(text) {
  const parts = text.split("`");
  return parts.length % 2 ? parts.flatMap((part, at) => at % 2 ? codeOrControl(part) : part) : [text];
}

/** @param {Diagnostic} diagnostic */
export const explained = ({ message, help }) =>
  make("span", {}, ...prose(message), ...help ? [make("span", { className: "soft" }, " · ", ...prose(help))] : []);

/**
 * @param {number} count
 * @param {string} noun
 */
export const plural = (count, noun) => `${count} ${noun}${count === 1 ? "" : "s"}`;

/**
 * @param {string} title
 * @param {(Node | string)[]} content
 */
export const fold = (title, ...content) => make("details", {}, make("summary", {}, title), ...content);

/** @param {string[]} sentences of the engine */
export const listOf = sentences => make("ul", {}, ...sentences.map(text => make("li", {}, ...prose(text))));

/** @type {WeakMap<HTMLElement, string>} What each element was last built from. */
const builtFrom = new WeakMap();

/**
 * Builds the content of an element only if it is another one, so that the focus and a click under way are not lost.
 * @param {HTMLElement} element
 * @param {unknown} source
 * @param {() => (Node | string)[]} build
 * @param {boolean} [isOfPart] whether a lost focus goes to the list of parts; else it goes to the same position
 */
export function rebuild(element, source, build, isOfPart = true) {
  const text = JSON.stringify(source);
  if (builtFrom.get(element) === text) return;
  builtFrom.set(element, text);
  const focused = all("button, input, select", element).findIndex(each => each === document.activeElement);
  element.replaceChildren(...build());
  if (focused >= 0) (isOfPart ? one("#part") : all("button, input", element)[focused])?.focus({ preventScroll: true });
}

/**
 * Says something at the top of the page until it is closed, or replaced.
 * @param {"good" | "warn" | "bad"} tone
 * @param {(Node | string)[]} content
 */
export function notify(tone, ...content) {
  const close = button("×", closeNotice, { ariaLabel: "Close this message", className: "close" });
  one("#notice").replaceChildren(make("div", { className: `note ${tone}` }, make("div", {}, ...content), close));
}

export function closeNotice() {
  one("#notice").replaceChildren();
}

/**
 * @param {string} what that failed
 * @param {Failure} failure
 * @param {HTMLElement[]} choices
 */
export function notifyOf(what, failure, ...choices) {
  const place = (/** @type {Diagnostic} */ { file, line }) => file ? `${file}${line ? ":" + line : ""}: ` : "";
  const reasons = failure.diagnostics.slice(0, 5).map(reason => make("p", {}, place(reason), explained(reason)));
  notify("bad", make("b", {}, what), ...reasons, ...choices);
}

/**
 * @param {string} name
 * @param {string | Blob} content
 */
export function download(name, content) {
  const href = URL.createObjectURL(content instanceof Blob ? content : new Blob([content], { type: name.endsWith(".html") ? "text/html" : "text/plain" }));
  make("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
