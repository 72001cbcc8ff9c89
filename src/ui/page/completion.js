// Offers keys and values at the cursor: while a word is typed, and on Ctrl+Space.
import { make, one } from "../../report/media/html/assets/dom.js";
import { cursorLine, LINE_HEIGHT, textArea, typeText } from "./editor.js";
import { prose } from "./elements.js";
import { askAbout, model } from "./session.js";

/** @type {Results["complete"]} */
let offer = { typed: "", items: [] };
let offerAt = 0;
/** Counts the times that the list was closed, so that a late reply does not open it. */
let offerNumber = 0;

/** @param {boolean} isAsked */
async function offerWords(isAsked) {
  closeOffer();
  const { number, head } = cursorLine(), column = [...head].length + 1, own = offerNumber;
  if (!isAsked && (!/(^|[^\w.])[a-z_][\w.-]*$/i.test(head) || /(^|\s)#/.test(head))) return;
  const reply = await askAbout("complete", { line: number, column }, model);
  if (reply.error || own !== offerNumber) return;
  const { typed, items } = reply.result;
  if (!items.length || (!isAsked && items.some(({ text }) => text === typed))) return;
  offer = reply.result;
  const box = one("#completion"), area = textArea.getBoundingClientRect();
  one("#words").replaceChildren(...items.map(({ text }, at) => make("li", {
    id: `word-${at}`,
    role: "option",
    onpointerdown: event => {
      event.preventDefault();
      acceptWord(at);
    },
  }, text)));
  box.hidden = false;
  const below = area.top + number * LINE_HEIGHT - textArea.scrollTop + 6, isLow = below > innerHeight - 260;
  box.style.top = isLow ? "" : below + "px";
  box.style.bottom = isLow ? innerHeight - below + LINE_HEIGHT + "px" : "";
  box.style.left = `clamp(0px, ${area.left - textArea.scrollLeft}px + ${column - typed.length + 3}ch, ${innerWidth - box.offsetWidth - 8}px)`;
  chooseWord(0);
}

/** @param {number} at */
function chooseWord(at) {
  offerAt = (at + offer.items.length) % offer.items.length;
  [...one("#words").children].forEach((item, each) => { item.ariaSelected = String(each === offerAt); });
  one(`#word-${offerAt}`).scrollIntoView({ block: "nearest" });
  one("#word-about").replaceChildren(...prose(offer.items[offerAt].about ?? ""));
  textArea.setAttribute("aria-activedescendant", `word-${offerAt}`);
}

/** @param {number} at */
function acceptWord(at) {
  typeText(offer.items[at].text, offer.typed.length);
  closeOffer();
}

function closeOffer() {
  offerNumber++;
  one("#completion").hidden = true;
  textArea.removeAttribute("aria-activedescendant");
}

/** @param {KeyboardEvent} event */
function steerOffer(event) {
  /** @type {Record<string, () => void>} */
  const keys = one("#completion").hidden ? {} : {
    ArrowDown: () => chooseWord(offerAt + 1),
    ArrowUp: () => chooseWord(offerAt - 1),
    Enter: () => acceptWord(offerAt),
    Tab: () => acceptWord(offerAt),
    Escape: closeOffer,
  };
  const action = event.key === " " && event.ctrlKey ? () => offerWords(true) : keys[event.key];
  if (!action) return closeOffer();
  event.preventDefault();
  action();
}

export function enableCompletion() {
  // Before the editor gets the key.
  textArea.addEventListener("keydown", steerOffer, { capture: true });
  textArea.addEventListener("input", event => event.inputType === "insertText" ? offerWords(false) : closeOffer());
  for (const name of ["blur", "pointerdown", "wheel"]) textArea.addEventListener(name, closeOffer, { passive: true });
}
