// The settings and the scenarios of the table: which are ticked, and how edits become one of them.
import { make, one } from "../../report/media/html/assets/dom.js";
import { button, notifyOf, rebuild } from "./elements.js";
import { beforeAndNow } from "./runs.js";
import { askAbout, model, opened, outlined, selectScenario, setText } from "./session.js";
import { textWithoutVariant } from "./variants.js";

/** @type {Variant[]} Those of the model. */
let ofModel = [];
/** @type {Map<string, boolean>} Whether a scenario of the model is a setting, where the user has said so. */
const roles = new Map();
/** @type {Set<string>} */
const unticked = new Set();
/** Whether the table is shown again once the kept edits are read. */
let isKeeping = false;

const isSetting = (/** @type {Variant} */ { name, is_setting }) => roles.get(name) ?? is_setting ?? true;
const isTicked = (/** @type {Variant} */ { name }) => !unticked.has(name);

/** The text before the edits that have not been kept yet; nothing if there are none. */
const textBeforeEdits = () => model.steps[model.steps.findLastIndex(({ gesture }) => gesture === "keep") + 1]?.text;

/** The request for the table, and the model that it is about; nothing if there is nothing to compare. */
export function tableQuestion() {
  const names = (/** @type {boolean} */ wanted) => ofModel.filter(each => isTicked(each) && isSetting(each) === wanted).map(({ name }) => name);
  const request = (/** @type {object} */ more, /** @type {string[]} */ setting) => ({ ...more, as_assumed: true, setting, scenario: names(false) });
  if (model.steps.length && one("#with-opened").querySelector(":checked")) {
    const { about, second } = beforeAndNow(model, { text: model.steps[0].text, scenario: undefined });
    return { about, request: request({ others: [second] }, []) };
  }
  const variants = (model.variants ?? []).filter(isTicked).map(({ name, changes }) => `${name}: ${changes.map(({ id, value }) => `${id}=${value}`).join("; ")}`);
  if (!variants.length && !ofModel.some(isTicked)) return undefined;
  return { about: { ...model, text: textWithoutVariant(), scenario: undefined }, request: request({ with: variants }, names(true)) };
}

/** @param {Variant} choice */
function tick(choice) {
  const { name } = choice, box = make("input", { type: "checkbox", checked: isTicked(choice) });
  box.onchange = () => box.checked ? unticked.delete(name) : unticked.add(name);
  const label = `Use ${name} as a ${isSetting(choice) ? "scenario" : "setting"}`;
  const move = button("⇄", () => {
    roles.set(name, !isSetting(choice));
    showChoices();
    one("#compare .options").dispatchEvent(new Event("change"));
  }, { ariaLabel: label, title: label });
  return make("span", {}, make("label", {}, box, ` ${name}`), ...ofModel.includes(choice) ? [move] : []);
}

function showChoices() {
  const all = [...ofModel, ...model.variants ?? []];
  for (const [id, wanted] of /** @type {const} */ ([["#ticked-settings", true], ["#ticked-scenarios", false]])) {
    const own = all.filter(each => isSetting(each) === wanted);
    one(id).hidden = !own.length;
    rebuild(one(`${id} div`), own, () => own.map(tick));
  }
  one("#with-opened").hidden = !model.steps.length;
  one("#keep").hidden = textBeforeEdits() === undefined;
  one("[data-tab=compare]").hidden = !all.length && !model.steps.length;
}

/**
 * Moves the edits from the model into a new scenario of it.
 * @param {string} name
 * @param {boolean} asSetting
 */
async function keep(name, asSetting) {
  const asked = model, { text } = model, before = textBeforeEdits() ?? text;
  const reply = await askAbout("edit", { keep: { name, text } }, { ...model, text: before });
  if (asked !== model || text !== model.text) return;
  if (reply.error) return notifyOf("These edits cannot be kept.", reply.error);
  roles.set(name, asSetting);
  isKeeping = true;
  selectScenario(undefined);
  setText(reply.result.text, `keep ${name}`, { gesture: "keep" });
}

export function enableChoices() {
  const form = /** @type {HTMLFormElement} */ (one("#keep"));
  form.onsubmit = event => {
    event.preventDefault();
    const name = /** @type {HTMLInputElement} */ (one("input", form)).value.trim();
    keep(name, event.submitter?.getAttribute("value") !== "scenario");
  };
  opened.listen(() => [roles, unticked].forEach(each => each.clear()));
  outlined.listen(({ outline }) => {
    ofModel = outline.scenarios;
    showChoices();
    if (!isKeeping) return;
    isKeeping = false;
    form.reset();
    one("[data-tab=compare]").click();
  });
}
