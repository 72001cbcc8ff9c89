// The open model. Controls change its text, and everything else follows that text and the entry of it that is selected.
import { oneAtATime, Topic } from "./events.js";
import { baseOutline, keyOfSubject, setsOf, variantIn, variantName } from "./subject.js";
import { ask } from "./transport.js";

/**
 * @typedef {object} Model
 * @property {string} name of its file
 * @property {string} text
 * @property {Files} files the data that it names
 * @property {string | null} title
 * @property {string} saved the text that the user has elsewhere
 * @property {Step[]} steps earlier texts
 * @property {Step[]} undone later ones, the next one last
 * @property {Entry} [selected]
 * @property {boolean} [isFile] whether the server has its file
 * @property {{before: string, after: string}} [outside] the last change by another program
 * @property {Message["files"]} [sources] the configuration that it was imported from
 * @property {string[]} [story]
 * @property {Suggestion[]} [suggestions]
 * @property {import("./importer.js").ImportNotes} [importNotes]
 */
/**
 * A text, and what was done to it. A `condition`, such as a fault or the load, is what settings are tried under; so is a
 * new `shape`, which is not compared with the old one. What is `plain`, such as a name or an objective, changes no figure.
 * @typedef {{text: string, change: string, kind?: "condition" | "shape" | "plain", gesture?: string, caveats?: string[], selected?: Entry, isOfVariant?: boolean}} Step
 */
/** @typedef {Omit<Step, "text" | "change" | "selected"> & {select?: Entry | null}} Manner With what is selected afterwards; `null` is the model. */
/** @typedef {import("./transport.js").AskOptions} AskOptions */

/**
 * @param {{name: string, text: string, files?: Files, title?: string | null}} source
 * @returns {Model}
 */
export const modelOf = ({ name, text, files = {}, title = null }) => ({ name, text, files, title, saved: text, steps: [], undone: [] });

export let model = modelOf({ name: "model.yaml", text: "" });

/** Another model is shown. */
export const opened = new Topic();
/** @type {Topic<string | undefined>} The text or the selection is new; by which gesture, if it is one. */
export const changed = new Topic();
/** @type {Topic<Outline>} That of the unchanged model, which lists its entries. */
export const listed = new Topic();
/** @type {Topic<{text: string, outline: Outline, base?: Outline}>} `base` is that of the model, if an option or a scenario is selected. */
export const outlined = new Topic();
/** @type {Topic<Failure>} The text cannot be run. */
export const refused = new Topic();
/** @type {Topic<string[]>} What had to go with a part that was removed. */
export const pruned = new Topic();

/** @type {string | undefined} Changes of one gesture, such as a drag, are one step. */
let openGesture;
let isRefused = false;
let edits = Promise.resolve();
let waitingEdits = 0;

/**
 * Asks the engine about a text of a model, with the changes of what is selected.
 * @template {keyof Results} Name
 * @param {Name} name
 * @param {object} request
 * @param {import("./subject.js").Subject} about
 * @param {AskOptions & {render?: string[]}} [options]
 * @returns {Promise<{result: Results[Name], report?: string, markdown?: string, error?: undefined} | {error: Failure}>}
 */
export async function askAbout(name, request, about, { render, ...options } = {}) {
  const files = { ...about.files, [about.name]: about.text };
  const set = ["edit", "complete", "export"].includes(name) ? [] : await setsOf({ ...about });
  const { answer, report, markdown, error } = await ask({ request: { [name]: request }, main: about.name, files, set, render }, options);
  return error ? { error } : { result: /** @type {Results[Name]} */ (answer?.result[name]), report, markdown };
}

/**
 * The text of a model after some edits.
 * @param {Change[]} changes
 * @param {import("./subject.js").Subject} about
 * @param {AskOptions} [options]
 */
export const askToEdit = (changes, about, options) => askAbout("edit", { changes, within: about.selected }, about, options);

const readOutline = oneAtATime(async () => {
  const asked = model, about = { ...model }, { selected } = about;
  const reply = await askAbout("outline", {}, about), base = variantName(selected) ? await baseOutline(about) : reply.error ? undefined : reply.result;
  if (asked !== model || keyOfSubject(about) !== keyOfSubject(model)) return;
  const variant = variantIn(base, selected), isDecision = !variantName(selected) && base?.decisions.some(({ name }) => name === selected?.decision);
  if (base && selected && !variant && !isDecision) return void selectEntry(undefined);
  isRefused = !base;
  if (base) listed.send(base);
  if (reply.error) refused.send(reply.error);
  else if (variant?.error) refused.send({ kind: "model", diagnostics: [{ message: variant.error }] });
  else outlined.send({ text: about.text, outline: { ...reply.result, warnings: base?.warnings ?? [] }, base: variant && base });
});
changed.listen(readOutline);

/**
 * Edits that were asked for earlier still go to what was selected then.
 * @param {Entry | undefined} entry
 */
export const selectEntry = entry => edits = edits.then(() => {
  model.selected = entry;
  endGesture();
  changed.send("selection");
});

/** Waits for the edits that have been asked for. */
export const editsDone = () => edits;

/** @param {Model} next */
export function openModel(next) {
  model = next;
  isRefused = false;
  endGesture();
  opened.send(undefined);
  changed.send(undefined);
}

/**
 * @param {string} text
 * @param {string} change in words
 * @param {Manner} [manner]
 */
export function setText(text, change, { gesture, select = model.selected, ...manner } = {}) {
  if (text === model.text) return;
  const last = model.steps.at(-1);
  // A text with mistakes is no setting to compare with, or to go back to.
  if (last && (isRefused || (gesture && gesture === openGesture))) last.change = change;
  else if (!isRefused) model.steps.push({ text: model.text, selected: model.selected, change, gesture, ...manner });
  model.undone = [];
  openGesture = gesture;
  Object.assign(model, { text, selected: select ?? undefined });
  changed.send(gesture);
}

export function endGesture() {
  openGesture = undefined;
}

/**
 * @param {Step[]} from
 * @param {Step[]} to
 */
function travel(from, to) {
  const step = from.pop();
  if (!step) return;
  to.push({ ...step, text: model.text, selected: model.selected });
  Object.assign(model, { text: step.text, selected: step.selected });
  isRefused = false;
  endGesture();
  changed.send(undefined);
}

export const undo = () => travel(model.steps, model.undone);
export const redo = () => travel(model.undone, model.steps);

/**
 * The changes of these steps; `8 → 16` and `16 → 32` of one value become `8 → 32`.
 * @param {Step[]} steps
 */
export function changesOf(steps) {
  /** @type {Map<string, [string?, string?]>} */
  const values = new Map();
  for (const { change } of steps) {
    const [, what = change, from, to] = change.match(/^(.*) (\S+) → (\S+)$/) ?? [];
    values.set(what, [values.get(what)?.[0] ?? from, to]);
  }
  return [...values].flatMap(([what, [from, to]]) => !from ? what : from === to ? [] : `${what} ${from} → ${to}`);
}

/** Where a fix or an advice goes: into the selected option, or else into the model, but never into a scenario. */
export const homeOfFixes = () => model.selected?.option ? model.selected : null;

export const isEditing = () => waitingEdits > 0;

/**
 * Has the engine write changes into the text, after those that were asked for earlier.
 * @param {Change[]} changes
 * @param {string} inWords
 * @param {Manner & {within?: Entry | null}} [manner] `within` gets the changes; by default what is selected, and with `null` the model
 * @returns {Promise<Failure | undefined>} why the text stays as it is
 */
export function editModel(changes, inWords, { within, ...manner } = {}) {
  const asked = model;
  waitingEdits++;
  const edit = edits.then(async () => {
    const selected = within === undefined ? asked.selected : within ?? undefined;
    let text, reply;
    // The user may type meanwhile.
    do {
      text = asked.text;
      reply = await askToEdit(changes, { ...asked, selected });
    } while (text !== asked.text);
    waitingEdits--;
    if (!reply.error && asked === model) setText(reply.result.text, inWords, { ...manner, isOfVariant: Boolean(variantName(selected)) });
    if (!reply.error && reply.result.removed.length) pruned.send(reply.result.removed);
    return reply.error;
  });
  edits = edit.then(() => {});
  return edit;
}
