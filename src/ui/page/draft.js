// Keeps the models of this tab over a reload, with their changes.
import { one } from "../../report/media/html/assets/dom.js";
import { notify } from "./elements.js";
import { oneAtATime, pause } from "./events.js";
import { stored } from "./file.js";
import { examples, ownModels, showGallery } from "./gallery.js";
import { changed, model, openModel } from "./session.js";
import { start } from "./transport.js";

const DRAFT_KEY = "stormglass draft";
const DRAFT_MS = 500;

let isDraftKept = true;

/** Another server, link or live report has another draft. */
const draftOwner = () => location.href + (start.transport === "wasm" ? start.text : "");

/** Browsers store about 5 MB. A draft that does not fit is kept without its undo history. */
function keepDraft() {
  const own = [...ownModels, ...examples.filter(each => each === model || each.text !== each.saved)];
  const wasKept = isDraftKept, shown = one("#workspace").hidden ? -1 : own.indexOf(model);
  isDraftKept = [{}, { steps: [], undone: [] }].some(less => {
    try {
      const models = own.map(each => ({ ...each, ...less, example: examples.indexOf(each) }));
      sessionStorage.setItem(DRAFT_KEY, JSON.stringify({ owner: draftOwner(), models, shown }));
      return true;
    } catch {
      return false;
    }
  });
  if (wasKept && !isDraftKept) notify("warn", "This browser keeps no draft of the model. Save it before you reload the page.");
}

/** @returns {boolean} whether there is one */
export function openDraft() {
  /** @type {{owner: string, models: (import("./session.js").Model & {example: number})[], shown: number} | null} */
  let draft;
  try {
    draft = JSON.parse(sessionStorage.getItem(DRAFT_KEY) ?? "null");
  } catch {
    return false;
  }
  if (draft?.owner !== draftOwner() || !draft.models.length) return false;
  const models = draft.models.map(each => Object.assign(examples[each.example] ?? {}, each));
  ownModels.push(...models.filter(each => !examples.includes(each)));
  if (draft.shown < 0) showGallery(true);
  else openModel(models[draft.shown]);
  return true;
}

export function enableDraft() {
  const keepSoon = oneAtATime(() => pause(DRAFT_MS).then(keepDraft));
  changed.listen(keepSoon);
  stored.listen(keepSoon);
  addEventListener("pagehide", keepDraft);
  // The draft goes with its tab, and a page cannot tell closing from reloading.
  addEventListener("beforeunload", event => { if (ownModels.some(each => each.text !== each.saved)) event.preventDefault(); });
}
