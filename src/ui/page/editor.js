// The text of the model: a text area over a copy of its visible lines, which has the colours and the marks.
import { make, one } from "../../report/media/html/assets/dom.js";
import { selected } from "./parts.js";
import { changed, endGesture, model, opened, outlined, setText } from "./session.js";

/** As in `side.css`. */
export const LINE_HEIGHT = 19;

export const textArea = /** @type {HTMLTextAreaElement} */ (one("#text"));
/** @type {Map<number, string>} The class of each marked line, counted from 1. */
let lineMarks = new Map();
/** The lines that a control has changed last, or that the user was led to. */
let litLines = { first: 0, last: 0 };
/** @type {string[]} */
let textLines = [];

/** @param {string} line */
function coloured(line) {
  const [, code, comment = ""] = line.match(/^(.*?)((?:^|\s)#.*)?$/s) ?? [];
  const pieces = code.split(/((?<![\w.-])[\w.-]+(?=:(?:\s|$)))/).map((piece, at) => at % 2 ? make("b", {}, piece) : piece);
  return [...pieces, make("i", {}, comment)];
}

function paintLines() {
  const { scrollTop, scrollLeft, clientHeight } = textArea, first = Math.floor(scrollTop / LINE_HEIGHT);
  const visible = textLines.slice(first, first + Math.ceil(clientHeight / LINE_HEIGHT) + 1);
  const lines = one("#lines");
  lines.style.top = first * LINE_HEIGHT - scrollTop + "px";
  lines.style.setProperty("--left", -scrollLeft + "px");
  lines.replaceChildren(...visible.map((line, at) => {
    const number = first + at + 1, isLit = number >= litLines.first && number <= litLines.last;
    const className = `${lineMarks.get(number) ?? ""} ${isLit ? "lit" : ""}`;
    return make("div", { className }, make("span", {}, String(number)), make("code", {}, ...coloured(line)));
  }));
}

/** @param {Map<number, string>} marks */
export function markLines(marks) {
  lineMarks = marks;
  paintLines();
}

/**
 * Lights lines, and scrolls to them if they are out of sight.
 * @param {number} first
 * @param {number} last
 */
function lightLines(first, last) {
  litLines = { first, last };
  const top = (first - 1) * LINE_HEIGHT, { scrollTop, clientHeight } = textArea;
  if (top < scrollTop || top > scrollTop + clientHeight - 3 * LINE_HEIGHT) textArea.scrollTop = top - clientHeight / 3;
  paintLines();
}

/**
 * Puts the cursor at a place; both numbers count from 1.
 * @param {number} line
 * @param {number} column in characters
 */
export function goToPlace(line, column) {
  const before = [...textLines.slice(0, line - 1), [...textLines[line - 1] ?? ""].slice(0, column - 1).join("")];
  const offset = before.join("\n").length;
  textArea.setSelectionRange(offset, offset);
  textArea.focus();
  lightLines(line, line);
}

/** The line of the cursor up to the cursor, and its number. */
export function cursorLine() {
  const lines = textArea.value.slice(0, textArea.selectionStart).split("\n");
  return { number: lines.length, head: lines[lines.length - 1] };
}

/**
 * Types over the characters before the cursor, so that the browser can undo it.
 * @param {string} text
 * @param {number} replaced
 */
export function typeText(text, replaced) {
  textArea.selectionStart -= replaced;
  document.execCommand("insertText", false, text);
}

/** @param {string | undefined} gesture */
function showText(gesture) {
  const old = textLines, { scrollTop } = textArea;
  if (gesture !== "typing") textArea.value = model.text;
  textArea.scrollTop = scrollTop;
  textLines = textArea.value.split("\n");
  litLines = { first: 0, last: 0 };
  const first = textLines.findIndex((line, at) => line !== old[at]);
  const last = textLines.findLastIndex((line, at) => line !== old[at + old.length - textLines.length]);
  if (gesture === "typing" || !old.length || first < 0) paintLines();
  else lightLines(first + 1, Math.max(first, last) + 1);
}

/** @param {boolean} isEnlarged whether the text takes the room of the controls, and more */
function setEnlarged(isEnlarged) {
  one("#widen").ariaPressed = String(one("#workspace").classList.toggle("writing", isEnlarged));
}

export function enableEditor() {
  let isNew = false;
  // A model opens below its first comment, once the controls have taken their room.
  outlined.listen(() => {
    if (isNew && document.activeElement !== textArea) textArea.scrollTop = textLines.findIndex(line => !line.startsWith("#")) * LINE_HEIGHT;
    isNew = false;
  });
  opened.listen(() => {
    isNew = true;
    textLines = [];
    lineMarks = new Map();
    textArea.scrollTo(0, 0);
  });
  changed.listen(showText);
  selected.listen(({ part, isByUser }) => {
    if (!isByUser) return;
    setEnlarged(false);
    if (part?.line) lightLines(part.line, part.line);
  });
  textArea.addEventListener("input", () => {
    // A text area has only line feeds.
    const text = model.saved.includes("\r\n") ? textArea.value.replaceAll("\n", "\r\n") : textArea.value;
    setText(text, "text edited", { gesture: "typing" });
  });
  textArea.addEventListener("keydown", event => {
    if (event.key !== "Enter" || event.defaultPrevented || event.isComposing) return;
    event.preventDefault();
    const { head } = cursorLine();
    typeText("\n" + head.match(/^ */)?.[0] + (/:\s*$/.test(head) ? "  " : ""), 0);
  });
  textArea.addEventListener("blur", endGesture);
  textArea.addEventListener("scroll", paintLines);
  new ResizeObserver(paintLines).observe(textArea);
  one("#widen").onclick = () => setEnlarged(one("#widen").ariaPressed !== "true");
}
