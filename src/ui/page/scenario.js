// A selected scenario is never written into the base model. Each question gets its changes, as with `--scenario`.
import { ask } from "./transport.js";

/** @typedef {{name: string, text: string, files: Message["files"], scenario?: string}} Subject What a question is about. */

const MAX_BASES = 8;

/** @type {Map<string, Promise<Outline | undefined>>} Of the latest texts. */
const baseOutlines = new Map();

/**
 * Results are the same only for the same text in the same scenario.
 * @param {{text: string, scenario?: string}} subject
 */
export const keyOfSubject = ({ text, scenario = "" }) => `${scenario}\n${text}`;

/**
 * The outline without any scenario; nothing if the text has errors.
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

/**
 * @param {Subject} subject
 * @returns {Promise<Change[]>}
 */
export async function scenarioChanges(subject) {
  const outline = subject.scenario ? await baseOutline(subject) : undefined;
  return outline?.scenarios.find(({ name }) => name === subject.scenario)?.changes ?? [];
}

/** @param {Subject} subject */
export const scenarioSets = async subject => (await scenarioChanges(subject)).map(({ id, value }) => `${id}=${value}`);

/**
 * Moves the edits of what a scenario sets into that scenario, because it would hide them in the base model.
 * @param {Change[]} edits
 * @param {Subject} subject
 * @returns {Promise<{changes: Change[], error?: undefined} | {error: Failure}>}
 */
export async function editsInScenario(edits, subject) {
  const own = new Map((await scenarioChanges(subject)).map(({ id, value }) => [id, value]));
  if (!own.size) return { changes: edits };
  const home = `scenarios.${subject.scenario}`, hasFaults = own.delete("faults"), changes = [];
  const baseFaults = (await baseOutline(subject))?.faults.filter(({ id }) => id.startsWith("faults.")).length ?? 0;
  for (const { id, value } of edits) {
    const [, fault, rest] = id.match(/^faults\.(\d+|new)(.*)$/) ?? [], path = id.replace(/^(time|pool|rate) /, "");
    const overlap = [...own.keys()].find(other => `${other}.`.startsWith(`${path}.`) || path.startsWith(`${other}.`));
    if (hasFaults && (fault === "new" || Number(fault) >= baseFaults)) {
      changes.push({ id: `${home}.faults.${fault === "new" ? fault : Number(fault) - baseFaults}${rest}`, value });
    } else if (overlap === id && value && value !== "on") {
      changes.push({ id: `${home}.set`, value: `{${[...own.set(id, value)].map(entry => entry.join(": ")).join(", ")}}` });
    } else if (overlap) {
      const message = `The scenario \`${subject.scenario}\` sets \`${overlap}\`.`;
      return { error: { kind: "input", diagnostics: [{ message, help: "Change it there, in the model's text." }] } };
    } else {
      changes.push({ id, value });
    }
  }
  return { changes };
}
