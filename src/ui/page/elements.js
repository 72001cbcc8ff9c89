// Elements that several parts of the page make.
import { make, one } from "../../report/html/assets/dom.js";

/**
 * The only way in which markup enters the page. It is for what the engine has drawn, in which all names are escaped.
 * @param {string} html
 */
export const parsed = html => new DOMParser().parseFromString(html, "text/html").body;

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
  return parts.length % 2 ? parts.map((part, at) => at % 2 ? make("code", {}, part) : part) : [text];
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
 * @param {string} text
 */
export function download(name, text) {
  const href = URL.createObjectURL(new Blob([text], { type: name.endsWith(".html") ? "text/html" : "text/plain" }));
  make("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
