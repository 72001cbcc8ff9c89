// The load: a slider, and a field for the rate.
import { one } from "../../report/media/html/assets/dom.js";
import { formatted } from "../../report/media/html/assets/figures.js";
import { notifyOf } from "./elements.js";
import { oneAtATime } from "./events.js";
import { normalized } from "./quantity.js";
import { editModel, endGesture, outlined } from "./session.js";

/** The factors that the slider stops at, in fine steps around 1. */
const LOAD_FACTORS = [
  ...Array.from({ length: 39 }, (_, at) => (at + 2) / 20),
  ...Array.from({ length: 12 }, (_, at) => (at + 9) / 4),
  6, 7, 8, 9, 10,
];

const loadSlider = /** @type {HTMLInputElement} */ (one("#load")), loadField = /** @type {HTMLInputElement} */ (one("#load-value"));
/** @type {Outline["load"]} As it was before the slider was moved. */
let restingLoad = null;
let isDragged = false, isMoving = false;

/** @param {number} factor */
const loadInWords = factor => restingLoad?.rate ? formatted("rate", restingLoad.rate * factor) : `${formatted("count", factor)}×`;

/** @param {number} factor */
function showFactor(factor) {
  one("#load-factor").textContent = restingLoad?.rate ? `${formatted("count", factor)}×` : "";
  loadField.value = loadSlider.ariaValueText = loadInWords(factor);
}

/** @param {Outline["load"]} load */
function showLoad(load) {
  if (isMoving) return;
  restingLoad = load;
  loadSlider.disabled = loadField.disabled = !load;
  const factor = load?.factor ?? 1, distances = LOAD_FACTORS.map(stop => Math.abs(stop - factor));
  loadSlider.valueAsNumber = distances.indexOf(Math.min(...distances));
  if (load) showFactor(factor);
  else loadField.value = "fixed";
}

const writeLoad = oneAtATime(async () => {
  if (!restingLoad || !isMoving) return;
  const factor = LOAD_FACTORS[loadSlider.valueAsNumber];
  const inWords = `load ${loadInWords(restingLoad.factor)} → ${loadInWords(factor)}`;
  const failure = await editModel([{ id: "run.load", value: `${factor}x` }], inWords, { gesture: "load", kind: "condition" });
  if (failure) notifyOf("The load cannot be changed.", failure);
  if (isDragged || factor !== LOAD_FACTORS[loadSlider.valueAsNumber]) return;
  isMoving = false;
  endGesture();
  showLoad(failure ? restingLoad : { ...restingLoad, factor });
});

async function writeTypedLoad() {
  const old = loadInWords(restingLoad?.factor ?? 1);
  const value = normalized("rate", loadField.value.replace(/,(?=\d{3})/g, ""), restingLoad?.rate ? "/s" : "x") || "1x";
  const failure = await editModel([{ id: "run.load", value }], `load ${old} → ${value}`, { kind: "condition" });
  if (!failure) return;
  notifyOf("The load cannot be changed.", failure);
  showLoad(restingLoad);
}

export function enableLoad() {
  loadField.onchange = writeTypedLoad;
  loadField.onfocus = () => loadField.select();
  loadSlider.max = String(LOAD_FACTORS.length - 1);
  outlined.listen(({ outline, base }) => {
    showLoad(outline.load);
    const inModel = base?.load && base.load.factor !== outline.load?.factor ? base.load.factor : undefined;
    one("#load-row .in-model").textContent = inModel === undefined ? "" : `model: ${loadInWords(inModel)}`;
  });
  loadSlider.onpointerdown = () => { isDragged = true; };
  loadSlider.onpointerup = loadSlider.onpointercancel = () => {
    isDragged = false;
    writeLoad();
  };
  loadSlider.oninput = () => {
    isMoving = true;
    showFactor(LOAD_FACTORS[loadSlider.valueAsNumber]);
    writeLoad();
  };
}
