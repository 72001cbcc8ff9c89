// The story of an example, and buttons for the model's scenarios and for the example's variants, which are edits of its text.
import { all, one } from "../../report/media/html/assets/dom.js";
import { button, notifyOf, rebuild } from "./elements.js";
import { askAbout, model, outlined, selectScenario, setText, undo } from "./session.js";

/** The last step, if it chose a variant. Another variant takes its place. */
const variantStep = () => model.steps.slice(-1).find(step => step.gesture === "variant");
export const textWithoutVariant = () => variantStep()?.text ?? model.text;

/** @param {Variant} [variant] a scenario, a variant of the example, or else the base model */
export async function chooseVariant(variant) {
  if (!variant || !model.variants?.some(({ name }) => name === variant.name)) {
    if (variantStep()) undo();
    return selectScenario(variant?.name);
  }
  selectScenario(undefined);
  const { name, changes } = variant, asked = model, text = textWithoutVariant(), reply = await askAbout("edit", { changes }, { ...model, text });
  if (asked !== model || text !== textWithoutVariant()) return;
  if (reply.error) return notifyOf(`“${name}” does not fit the model as it is now.`, reply.error);
  if (variantStep()) undo();
  setText(reply.result.text, name, { gesture: "variant" });
}

export function enableVariants() {
  outlined.listen(({ outline }) => {
    const choices = [...outline.scenarios, ...model.variants ?? []];
    one("#story").hidden = !choices.length && !model.story;
    one("#story p").textContent = model.story?.toSpliced(2, 0, model.title ?? "").join(" ") ?? "";
    const buttons = () => [button("base model", () => chooseVariant()), ...choices.map(each => button(each.name, () => chooseVariant(each)))];
    rebuild(one("#variant-row"), choices, () => choices.length ? buttons() : []);
    const chosen = 1 + choices.findIndex(({ name }) => name === (model.scenario ?? variantStep()?.change));
    all("#variant-row button").forEach((each, at) => { each.ariaPressed = String(at === chosen); });
  });
}
