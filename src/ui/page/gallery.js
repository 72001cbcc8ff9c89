// The first page: patterns to draw from, the shipped questions, and the models that were opened here.
import { all, make, one } from "../../report/media/html/assets/dom.js";
import { button, closeNotice, drawn, parsed, prose } from "./elements.js";
import { trySuggestion } from "./entries.js";
import { oneAtATime, unlessCancelled } from "./events.js";
import { askAbout, listed, modelOf, openModel, opened } from "./session.js";
import { entryOf } from "./subject.js";
import { drawStrip } from "./timeline.js";
import { start } from "./transport.js";

/** @typedef {import("./session.js").Model} Model */

const MAX_CARD_BUTTONS = 6;

/** @type {Model[]} The user's own: the file, drawings, imports, and what came by a link. */
export const ownModels = [];
/** @type {Model[]} */
export const examples = start.gallery.map(example =>
  ({ ...modelOf({ ...example, title: example.question }), story: example.story, suggestions: example.variants.map(suggestionOf) }));

/** @type {Map<HTMLElement, Model>} */
const exampleCards = new Map();
let picturing = new AbortController();

/**
 * @param {string} text as `NAME: PATH=VALUE; PATH=VALUE`
 * @returns {Suggestion}
 */
function suggestionOf(text) {
  const [name, sets] = text.split(/: (.*)/);
  return { name, changes: sets.split("; ").map(set => set.split(/=(.*)/)).map(([id, value]) => ({ id, value })) };
}

/**
 * The first group has the patterns.
 * @param {Model} example
 */
const isPattern = example => start.gallery[examples.indexOf(example)]?.group === (start.gallery[0]?.group ?? "");

/** @param {Model} chosen */
function openCard(chosen) {
  closeNotice();
  if (isPattern(chosen)) openOwn(modelOf({ name: "untitled.yaml", text: chosen.text }));
  else openModel(chosen);
  one("#title").focus();
}

/**
 * @param {Model} shown
 * @param {HTMLElement[]} picture
 */
function cardOf(shown, ...picture) {
  const name = isPattern(shown) ? "" : shown.name.replace(/\.ya?ml$/, "") + (shown.text === shown.saved ? "" : " · changed");
  const opener = make("button", { type: "button", onclick: () => openCard(shown) }, make("code", {}, name), ...picture,
    make("b", {}, ...prose(shown.title ?? shown.name)), ...(shown.story ?? []).map(line => make("small", {}, line)));
  return make("div", { className: "card" }, opener, make("div", { className: "buttons" }));
}

/**
 * The first call adds the diagram and the variants to a card; the second adds the failures of one run.
 * @param {HTMLElement} card
 * @param {Model} example
 */
async function addToPicture(card, example) {
  const picture = one(".topology", card), about = { ...example, text: example.saved, selected: undefined }, { signal } = picturing;
  if (picture.hasChildNodes()) {
    const reply = await askAbout("view", {}, about, { signal }), strip = drawn("svg", { class: "strip", preserveAspectRatio: "none" });
    picture.append(strip);
    if (reply.error) return;
    drawStrip(strip, reply.result.timeline);
    picture.querySelector(`[data-node="${reply.result.diagnosis?.path[0]}"]`)?.classList.add("blamed");
    return;
  }
  const reply = await askAbout("outline", {}, about, { signal });
  picture.append(reply.error ? make("span") : one("svg", parsed(reply.result.diagram)));
  const own = (reply.error ? [] : reply.result.variants).map(variant => button(variant.name, () => {
    example.selected = entryOf(variant);
    openCard(example);
  }));
  const suggested = (example.suggestions ?? []).map(suggestion => button(suggestion.name, async () => {
    openCard(example);
    await listed.next();
    trySuggestion(suggestion);
  }));
  one(".buttons", card).replaceChildren(...[...own, ...suggested].slice(0, MAX_CARD_BUTTONS));
}

/** Draws the visible cards: first all diagrams, then the runs. */
const drawPictures = oneAtATime(async () => {
  const stage = (/** @type {HTMLElement} */ card) => all(".topology > *", card).length;
  const [next] = [...exampleCards].filter(([card, example]) => {
    const { top, bottom } = card.getBoundingClientRect();
    return bottom > 0 && top < innerHeight && stage(card) < (isPattern(example) ? 1 : 2);
  }).sort(([a], [b]) => stage(a) - stage(b));
  if (!next) return;
  await unlessCancelled(addToPicture(...next));
  drawPictures();
});

/** @param {boolean} isShown */
export function showGallery(isShown) {
  one("#gallery").hidden = !isShown;
  one("#workspace").hidden = one("#model-bar").hidden = one("#title").hidden = isShown;
  one("#to-gallery").textContent = ownModels.length ? "All models" : "Examples";
  scrollTo(0, 0);
  picturing.abort();
  if (!isShown) return;
  const own = [...ownModels, ...examples.filter(each => each.isFile || each.text !== each.saved)];
  one("#own").hidden = !own.length;
  one("#own .cards").replaceChildren(...own.map(each => cardOf(each)));
  picturing = new AbortController();
  drawPictures();
}

/** @param {Model} own */
export function openOwn(own) {
  ownModels.push(own);
  openModel(own);
}

export function enableGallery() {
  for (const example of examples) exampleCards.set(cardOf(example, make("div", { className: "topology", inert: true })), example);
  const groups = Map.groupBy(exampleCards.keys(), (_, at) => start.gallery[at].group);
  one("#examples").append(...[...groups].flatMap(([group, cards]) => [make("h2", {}, group), make("div", { className: "cards" }, ...cards)]));
  opened.listen(() => showGallery(false));
  for (const event of ["scroll", "resize"]) addEventListener(event, drawPictures);
  one("#to-gallery").onclick = () => showGallery(true);
  Object.assign(one("#new"), { hidden: !examples.length, onclick: () => openCard(examples[0]) });
}
