// The first page: the shipped questions, and the models that were opened here, with their changes.
import { make, one } from "../../report/html/assets/dom.js";
import { closeNotice, prose } from "./elements.js";
import { modelOf, openModel, opened } from "./session.js";
import { start } from "./transport.js";

/** @typedef {import("./session.js").Model} Model */

/** @type {Model[]} The user's own: the file, imports, and what came by a link. */
const ownModels = [];
const examples = start.gallery.map(example => modelOf({ ...example, title: example.question }));

/** @param {Model} model */
function cardOf(model) {
  const onclick = () => {
    closeNotice();
    openModel(model);
    one("#title").focus();
  };
  const name = model.name.replace(/\.ya?ml$/, ""), state = model.text === model.saved ? "" : " · changed";
  return make("button", { type: "button", className: "card", onclick },
    make("span", {}, ...prose(model.title ?? name)), make("small", {}, (model.title ? name : model.name) + state));
}

/** @param {boolean} isShown */
export function showGallery(isShown) {
  one("#gallery").hidden = !isShown;
  one("#workspace").hidden = one("#model-bar").hidden = one("#title").hidden = isShown;
  scrollTo(0, 0);
  if (!isShown) return;
  one("#own").hidden = !ownModels.length;
  one("#own .cards").replaceChildren(...ownModels.map(cardOf));
  one("#examples").hidden = !examples.length;
  one("#examples .cards").replaceChildren(...examples.map(cardOf));
}

/** @param {Model} model */
export function openOwn(model) {
  ownModels.push(model);
  openModel(model);
}

export function enableGallery() {
  opened.listen(() => showGallery(false));
  one("#to-gallery").onclick = () => showGallery(true);
}
