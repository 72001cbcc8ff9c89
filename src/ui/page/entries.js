// The decisions, options and scenarios of the model: a row to select or add one, and the fields of the selected one.
import { all, make, one } from "../../report/media/html/assets/dom.js";
import { button, explained, notifyOf, prose, rebuild } from "./elements.js";
import { fieldsIn } from "./field.js";
import { editModel, listed, model, opened, selectEntry } from "./session.js";
import { entryInWords, entryOf, isSameEntry, variantIn, variantName } from "./subject.js";

const FIRST_QUESTION = "Which option should we take?";

/** @type {Pick<Outline, "variants" | "decisions">} */
export let entries = { variants: [], decisions: [] };
/** @type {string | undefined} The decision of which something was selected last. */
let lastDecision;
/** Whether the name of a new entry is to get the focus. */
let isNaming = false;
const showFields = fieldsIn(one("#entry-fields"), changeEntry);

/** The decision whose options and record are shown. */
export const currentDecision = () => entries.decisions.find(({ name }) => name === lastDecision) ?? entries.decisions.at(0);

/**
 * @param {string} stem
 * @param {{name: string}[]} taken
 */
function freeEntryName(stem, taken, gap = " ") {
  let name = stem;
  for (let number = 2; taken.some(each => each.name === name); number++) name = stem + gap + number;
  return name;
}

/**
 * Adds an entry with these changes, and selects it. A decision is added with its first option.
 * @param {"decision" | "option" | "scenario"} kind
 * @param {string} [stem] of its name
 * @param {Change[]} [changes]
 */
export async function addEntry(kind, stem = "", changes = []) {
  const known = kind === "option" ? currentDecision()?.name : undefined;
  const decision = kind === "scenario" ? null : known ?? freeEntryName("decision", entries.decisions, "-");
  const name = freeEntryName(stem || (decision ? "new option" : "new scenario"), entries.variants.filter(each => each.decision === decision));
  const within = decision ? { decision, option: name } : { scenario: name }, select = kind === "decision" && decision ? { decision } : within;
  const addition = { id: "entry add", value: stem && model.story && model.title || FIRST_QUESTION };
  const failure = await editModel([addition, ...changes], `${entryInWords(select)} added`, { within, select, kind: "plain" });
  if (failure) notifyOf(`The ${kind} cannot be added.`, failure);
  else isNaming = !stem;
}

/**
 * Selects what an example suggests, which is added first if the model does not have it.
 * @param {Suggestion} suggestion
 */
export function trySuggestion({ name, changes }) {
  const known = entries.variants.find(each => each.name === name);
  if (known) return selectEntry(entryOf(known));
  return addEntry(changes.some(({ id }) => /^(faults|run|workloads)\./.test(id)) && !changes[0].id.startsWith("services.") ? "scenario" : "option", name, changes);
}

/** @type {import("./field.js").OnChange} */
async function changeEntry({ id, label, value: old }, value) {
  const { selected } = model, key = selected?.option ? "option" : selected?.scenario ? "scenario" : "decision";
  if (!selected || value === old) return;
  const select = id === "entry rename" ? { ...selected, [key]: key === "decision" ? value.replaceAll(" ", "-") : value } : selected;
  const failure = await editModel([{ id, value: id === "entry rename" ? select[key] ?? "" : value }], `the ${label} of ${entryInWords(selected)}`, { select, kind: "plain" });
  one("#entry [role=alert]").replaceChildren(...failure ? [make("p", { className: "note bad" }, explained(failure.diagnostics[0]))] : []);
}

async function removeEntry() {
  const words = entryInWords(model.selected);
  const failure = await editModel([{ id: "entry remove", value: "" }], `${words} deleted`, { select: null, kind: "plain" });
  if (failure) notifyOf("It cannot be deleted.", failure);
}

/**
 * @param {string} name
 * @param {Entry | undefined} entry
 * @param {string | null} [error]
 */
function chipOf(name, entry, error) {
  const chip = button(name, () => selectEntry(entry), { className: error ? "bad" : "" });
  chip.dataset.entry = JSON.stringify(entry ?? null);
  return chip;
}

function showRow() {
  const decision = currentDecision()?.name, { variants, decisions } = entries;
  const suggestions = (model.suggestions ?? []).filter(({ name }) => variants.every(each => each.name !== name));
  const chipsOf = (/** @type {string | null | undefined} */ owner) =>
    variants.filter(each => each.decision === owner).map(each => chipOf(each.name, entryOf(each), each.error));
  /** @type {[string, () => HTMLElement[]][]} */
  const groups = [
    ["decisions", () => decisions.map(({ name }) => chipOf(name, { decision: name }))],
    ["options", () => chipsOf(decision)],
    ["scenarios", () => chipsOf(null)],
    ["suggestions", () => suggestions.map(each => button(each.name, () => trySuggestion(each)))],
  ];
  const source = [decision, variants.map(({ name, decision, error }) => [name, decision, error]), decisions.map(({ name }) => name), suggestions];
  for (const [id, build] of groups) rebuild(one(`#${id} div`), source, build, false);
  for (const chip of all("#entries [data-entry]")) {
    const entry = JSON.parse(chip.dataset.entry ?? "") ?? undefined;
    chip.ariaPressed = String(isSameEntry(entry, model.selected));
    chip.classList.toggle("current", isSameEntry(entry, { decision }) && Boolean(entry));
  }
  const broken = variants.filter(({ error }) => error);
  one("#broken").replaceChildren(...broken.map(each =>
    make("p", { className: "note bad" }, ...prose(`T${entryInWords(entryOf(each)).slice(1)} does not apply to the model: ${each.error}.`))));
}

function showSelected() {
  const { selected } = model, variant = variantIn(/** @type {Outline} */ (entries), selected), decision = currentDecision();
  /** @type {(id: string, label: string, value?: string, optional?: boolean) => Control} */
  const text = (id, label, value = "", optional = false) => ({ id: `entry ${id}`, label, value, kind: "text", options: [], optional, assumed: null, line: null });
  one("#entry").hidden = !selected;
  one("#entry [role=alert]").replaceChildren();
  one("#entry b").replaceChildren(...prose(variant ? `Edits go to ${entryInWords(selected)}` : `The decision \`${selected?.decision}\`. Other edits go to the model.`));
  one("#delete-entry").ariaLabel = one("#delete-entry").title = `Delete ${entryInWords(selected).split(" `")[0]}`;
  showFields(!selected ? [] : [
    text("rename", "name", variantName(selected) ?? selected.decision),
    ...selected.scenario ? [text("frequency", "frequency, as 2/year", variant?.frequency, true)] : [],
    ...variant ? [] : [text("question", "question", decision?.question), text("today", "name of today's model", decision?.today, true)],
  ]);
  if (isNaming) all("#entry-fields input")[0]?.focus();
  isNaming = false;
}

export function enableEntries() {
  opened.listen(() => {
    entries = { variants: [], decisions: [] };
    lastDecision = undefined;
    one("#story").hidden = !model.story;
    one("#story").textContent = model.story?.toSpliced(2, 0, model.title ?? "").join(" ") ?? "";
  });
  listed.listen(outline => {
    entries = outline;
    lastDecision = model.selected?.decision ?? lastDecision;
    showRow();
    showSelected();
  });
  one("#entries [data-entry]").onclick = () => selectEntry(undefined);
  for (const kind of /** @type {const} */ (["decision", "option", "scenario"])) one(`#new-${kind}`).onclick = () => addEntry(kind);
  one("#delete-entry").onclick = removeEntry;
}
