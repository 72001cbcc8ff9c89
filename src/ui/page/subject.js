// What a question is about: a text, and the option or scenario of it that is selected. The engine gets that as with `--set`.
import { ask } from "./transport.js";

/** @typedef {{name: string, text: string, files: Message["files"], selected?: Entry}} Subject */

const MAX_BASES = 8;

/** @type {Map<string, Promise<Outline | undefined>>} Of the latest texts. */
const baseOutlines = new Map();

/**
 * The name of an option or a scenario. A decision has none, since it changes no value.
 * @param {Entry} [entry]
 */
export const variantName = entry => entry?.option ?? entry?.scenario;

/** @param {Entry} [entry] */
export const entryInWords = entry => !entry ? "the model"
  : `the ${entry.option ? "option" : entry.scenario ? "scenario" : "decision"} \`${variantName(entry) ?? entry.decision}\``;

/** @type {(one?: Entry, other?: Entry) => boolean} */
export const isSameEntry = (one, other) => one?.decision === other?.decision && variantName(one) === variantName(other);

/**
 * @param {Variant} variant
 * @returns {Entry}
 */
export const entryOf = ({ name, decision }) => decision ? { decision, option: name } : { scenario: name };

/**
 * @param {Outline | undefined} outline
 * @param {Entry} [entry]
 */
export const variantIn = (outline, entry) => outline?.variants.find(each => isSameEntry(entryOf(each), entry));

/**
 * Results are the same only for the same text with the same option or scenario.
 * @param {{text: string, selected?: Entry}} subject
 */
export const keyOfSubject = ({ text, selected }) => JSON.stringify([variantName(selected) && [selected?.decision, variantName(selected)], text]);

/**
 * The outline of the unchanged model; nothing if the text has errors.
 * @param {Subject} subject
 */
export function baseOutline({ name, text, files }) {
  const outline = baseOutlines.get(text) ?? ask({ request: { outline: {} }, main: name, files: { ...files, [name]: text } }).then(({ answer }) => {
    if (!answer) baseOutlines.delete(text);
    return answer?.result.outline;
  });
  baseOutlines.set(text, outline);
  if (baseOutlines.size > MAX_BASES) baseOutlines.delete([...baseOutlines.keys()][0]);
  return outline;
}

/** @param {Subject} subject */
export const setsOf = async subject => variantName(subject.selected) && variantIn(await baseOutline(subject), subject.selected)?.set || [];
