// The name of the model, and the buttons and keys that undo, redo and save its changes.
import { make, one } from "../../report/media/html/assets/dom.js";
import { closeNotice, prose } from "./elements.js";
import { askForName, saveModel, stored } from "./file.js";
import { changed, model, redo, undo } from "./session.js";

function showState() {
  const isSaved = Boolean(model.isFile) && model.text === model.saved, [last, next] = [model.steps.at(-1), model.undone.at(-1)];
  one("#title").replaceChildren(model.name, make("small", {}, ...prose(model.title ?? "")));
  document.title = `${model.name} · stormglass`;
  Object.assign(one("#undo"), { disabled: !last, title: last ? `Undo ${last.change}` : "" });
  Object.assign(one("#redo"), { disabled: !next, title: next ? `Redo ${next.change}` : "" });
  Object.assign(one("#save"), { hidden: !model.isFile, disabled: isSaved, textContent: isSaved ? "Saved" : "Save" });
}

export function enableToolbar() {
  changed.listen(showState);
  changed.listen(() => document.querySelector("#notice .good") && closeNotice());
  stored.listen(showState);
  one("#undo").onclick = undo;
  one("#redo").onclick = redo;
  one("#save").onclick = saveModel;
  one("#save-as").onclick = askForName;
  // While one types in a field, it has its own undo.
  let isTyping = false;
  addEventListener("input", ({ target }) => {
    isTyping = true;
    if (target instanceof Element && target.matches("#side [type=text]")) Object.assign(one("#save"), { disabled: false, textContent: "Save" });
  });
  for (const end of ["change", "focusout"]) addEventListener(end, () => { isTyping = false; });
  addEventListener("keydown", event => {
    if (!event.ctrlKey && !event.metaKey || one("#workspace").hidden) return;
    const key = (event.shiftKey ? "shift " : "") + event.key.toLowerCase();
    const action = { "s": saveModel, "shift s": askForName, ...!isTyping && { "z": undo, "shift z": redo, "y": redo } }[key];
    if (!action) return;
    event.preventDefault();
    action();
  });
}
