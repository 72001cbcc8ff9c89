// The story of an example, and its variants and the model's scenarios as buttons.
import { all, one } from "../../report/media/html/assets/dom.js";
import { button, notifyOf, rebuild } from "./elements.js";
import { askAbout, model, outlined, setText, undo } from "./session.js";

/** @type {Variant[]} */
export let variants = [];

/** The last step, if it chose a variant. Another variant takes its place. */
const variantStep = () => model.steps.slice(-1).find(step => step.gesture === "variant");
export const textWithoutVariant = () => variantStep()?.text ?? model.text;

/** @param {Variant} variant */
export async function chooseVariant({ name, changes }) {
  const asked = model, text = textWithoutVariant(), reply = await askAbout("edit", { changes }, { ...model, text });
  if (asked !== model || text !== textWithoutVariant()) return;
  if (reply.error) return notifyOf(`“${name}” does not fit the model as it is now.`, reply.error);
  if (variantStep()) undo();
  setText(reply.result.text, name, { gesture: "variant" });
}

/** @param {Variant[]} scenarios */
function showVariants(scenarios) {
  variants = [...scenarios, ...model.variants ?? []];
  one("#story").hidden = !variants.length && !model.story;
  one("#story p").textContent = model.story?.toSpliced(2, 0, model.title ?? "").join(" ") ?? "";
  one("[data-tab=compare]").hidden = !variants.length;
  const buttons = () => [button("no variant", () => variantStep() && undo()), ...variants.map(each => button(each.name, () => chooseVariant(each)))];
  rebuild(one("#variant-row"), variants, () => variants.length ? buttons() : []);
  const chosen = 1 + variants.findIndex(({ name }) => name === variantStep()?.change);
  all("#variant-row button").forEach((each, at) => { each.ariaPressed = String(at === chosen); });
}

export function enableVariants() {
  outlined.listen(async ({ outline, text }) => {
    // A scenario adds its faults to those of the model as it is written.
    const base = variantStep() && outline.scenarios.length ? await askAbout("outline", {}, { ...model, text: textWithoutVariant() }) : undefined;
    if (text === model.text) showVariants((base && !base.error ? base.result : outline).scenarios);
  });
}
