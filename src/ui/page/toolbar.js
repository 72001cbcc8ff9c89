// The name of the model, and undoing and saving its changes.
import { make, one } from "../../report/html/assets/dom.js";
import { button, closeNotice, notifyOf, prose } from "./elements.js";
import { changed, model, setText, undo } from "./session.js";
import { acceptFile, save } from "./transport.js";

/** @type {import("./session.js").Model | undefined} The model of the file that the server may write. */
let savable;

function showState() {
  const isSaved = model.text === model.saved, last = model.steps.at(-1);
  one("#title").replaceChildren(model.name, make("small", {}, ...prose(model.title ?? "")));
  document.title = `${model.name} · stormglass`;
  Object.assign(one("#undo"), { disabled: !last, title: last ? `Undo ${last.change}` : "" });
  Object.assign(one("#save"), { hidden: model !== savable, disabled: isSaved, textContent: isSaved ? "Saved" : "Save" });
}

/** @param {boolean} force whether to overwrite changes by others */
async function saveModel(force) {
  if (model !== savable) return;
  const own = model, { text } = own, reply = await save(text, { force });
  if ("error" in reply) {
    const onDisk = reply.error.text;
    const choices = onDisk === undefined ? [] : [
      button("Overwrite the file", () => saveModel(true)),
      button("Load the file", () => {
        if (model !== own) return;
        own.saved = onDisk;
        acceptFile(onDisk);
        setText(onDisk, "loaded from the file");
        closeNotice();
      }),
    ];
    return notifyOf("The model was not saved.", reply.error, ...choices);
  }
  own.saved = text;
  closeNotice();
  showState();
}

/** @param {import("./session.js").Model | undefined} ofFile */
export function enableToolbar(ofFile) {
  savable = ofFile;
  changed.listen(showState);
  one("#undo").onclick = undo;
  one("#save").onclick = () => saveModel(false);
  addEventListener("beforeunload", event => { if (savable && savable.text !== savable.saved) event.preventDefault(); });
  addEventListener("keydown", event => {
    if (!event.ctrlKey && !event.metaKey) return;
    // A field has its own undo.
    const isInField = event.target instanceof Element && event.target.matches("textarea, [type=text]");
    if (event.key === "s" && model === savable) saveModel(false);
    else if (event.key === "z" && !event.shiftKey && !isInField) undo();
    else return;
    event.preventDefault();
  });
}
