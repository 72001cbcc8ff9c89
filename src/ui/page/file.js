// Saves the model, and follows what an editor does to its file.
import { make, one } from "../../report/media/html/assets/dom.js";
import { button, closeNotice, download, explained, notify, notifyOf } from "./elements.js";
import { pause, Topic } from "./events.js";
import { changed, editsDone, model } from "./session.js";
import { fileStem } from "./share.js";
import { disk, start } from "./transport.js";

const FOLLOW_MS = 1000;

/** The model has been saved, perhaps under a new name. */
export const stored = new Topic();

const namingDialog = /** @type {HTMLDialogElement} */ (one("#naming")), nameField = /** @type {HTMLInputElement} */ (one("#file-name"));
let diskWork = Promise.resolve();
/** @type {string | undefined} The text of the file whose conflicts the user was last asked about. */
let disputedText;

/**
 * A read that overtook a save would look like the change of an editor.
 * @param {() => Promise<unknown>} work
 */
const inTurn = work => diskWork = diskWork.then(work).then(() => {});

/**
 * Merges the file into the text, and into those that Undo and Redo lead to, so that they keep the editor's lines.
 * @param {string} theirs
 * @param {"page" | "file"} [winner] of lines that both have changed; without one, the user is asked
 * @returns {Promise<boolean>} whether it was merged
 */
async function takeIn(theirs, winner) {
  const own = model, { text, saved } = own, all = [own, ...own.steps, ...own.undone];
  const merged = await disk.merge(all.map(each => each === own && winner !== "file" ? [saved, text, theirs] : [saved, theirs, each.text]));
  if ("error" in merged || own !== model || text !== own.text) return false;
  if (merged[0].conflicts.length && !winner) {
    disputedText = theirs;
    const choose = (/** @type {"page" | "file"} */ side) => () => inTurn(async () => own === model && await takeIn(theirs, side) && closeNotice());
    const lines = merged[0].conflicts.map(both => ["this page: ", "the file:  "].map((side, at) => side + (both[at].trim() || "(removed)")).join("\n"));
    notify("warn", make("b", {}, "Another program has changed the same lines as this page."), make("pre", {}, lines.join("\n\n")),
      button("Keep this page's lines", choose("page")), button("Take the file's lines", choose("file")));
    return false;
  }
  all.forEach((each, at) => { each.text = each.text === saved ? theirs : merged[at].text; });
  Object.assign(own, { saved: theirs, outside: { before: text, after: own.text } });
  changed.send(undefined);
  return true;
}

async function followFile() {
  const own = model;
  if (!own.isFile || document.hidden) return;
  // An editor may empty the file, or remove it, just before it writes.
  const { text } = await disk.read(own.name);
  if (text && own === model && text !== own.saved && text !== disputedText) await takeIn(text);
}

/** @returns {Promise<unknown>} */
async function writeFile() {
  const own = model, { text } = own, reply = await disk.save(own.name, text, own.saved);
  if ("error" in reply) {
    if (reply.error.text === undefined) return notifyOf("The model was not saved.", reply.error, button("Download it", () => download(own.name, text)));
    return own === model && await takeIn(reply.error.text) && writeFile();
  }
  own.saved = text;
  stored.send(undefined);
}

/** Writes the value that is being typed into the text. */
async function finishTyping() {
  if (document.activeElement?.matches("#side [type=text]")) document.activeElement.dispatchEvent(new Event("change"));
  await editsDone();
}

export const saveModel = () => model.isFile ? finishTyping().then(() => inTurn(writeFile)) : askForName();

export async function askForName() {
  await finishTyping();
  nameField.value = `${fileStem()}.yaml`;
  one("[role=alert]", namingDialog).replaceChildren();
  namingDialog.showModal();
  nameField.setSelectionRange(0, fileStem().length);
}

async function saveUnderName() {
  const own = model, { text } = own, name = nameField.value.trim().replace(/(?<!\.ya?ml)$/, ".yaml"), isFile = start.transport === "server";
  const reply = isFile ? await disk.create(name, text) : { saved: name };
  if ("error" in reply) return one("[role=alert]", namingDialog).replaceChildren(explained(reply.error.diagnostics[0]));
  if (!isFile) download(name, text);
  // Paths of data files are relative to the model's folder.
  const folder = own.name.replace(/[^/]*$/, ""), data = Object.entries(own.files).map(([path, table]) => [path.replace(folder, ""), table]);
  Object.assign(own, { name, saved: text, isFile, files: Object.fromEntries(data) });
  namingDialog.close();
  notify("good", `Saved as ${reply.saved}.`, data.length ? " Put its data beside it: " : "", ...data.map(([path, table]) => button(path, () => download(path, table))));
  stored.send(undefined);
}

export async function enableFile() {
  one(".about", namingDialog).textContent = start.transport === "wasm" ? "It goes to your downloads."
    : start.name ? `It goes into the folder of ${start.name}.` : "It goes into the folder in which stormglass was started.";
  one("[type=button]", namingDialog).onclick = () => namingDialog.close();
  namingDialog.onsubmit = event => {
    event.preventDefault();
    inTurn(saveUnderName);
  };
  while (start.transport === "server") await pause(FOLLOW_MS).then(() => inTurn(followFile));
}
