// Runs the model after each change: one replication at once, then more of it and of the setting before.
import { oneAtATime, pause, Topic, unlessCancelled } from "./events.js";
import { askAbout, changed, changesOf, model, opened, outlined } from "./session.js";
import { entryInWords, keyOfSubject, setsOf, variantName } from "./subject.js";

/**
 * What is run, and what it is compared with.
 * @typedef {{text: string, selected: Entry | undefined}} Side
 * @typedef {Side & {name: string, files: Files, outline: Outline, before?: Side, changes: string[]}} Setting
 */

/** Replications are added by themselves up to this number, while that takes less than `PATIENCE_MS`. */
const ENOUGH = 16;
const PATIENCE_MS = 60_000;
/** A run that takes less is finished even if it is out of date, so that the charts move during a drag. */
const QUICK_MS = 600;
/** How long to wait for the next key or move before longer work starts. */
const REST_MS = 300;
const MAX_SNAPSHOTS = 32;

/** @type {Topic<{view: View, setting: Setting, before?: Timeline}>} */
export const viewed = new Topic();
/** @type {Topic<{report: string, replications: number} | {error: Failure}>} */
export const compared = new Topic();
/** @type {Topic<Failure>} */
export const runFailed = new Topic();
/** @type {Topic<{replications: number, fraction: number} | null>} What is being run, if anything. */
export const working = new Topic();

/** @type {Map<string, Pick<View, "snapshot" | "timeline">>} The curves of recent runs, by their replications, text and selection. */
const snapshots = new Map();
/** @type {Setting | undefined} */
let wanted;
let firstRun = new AbortController(), laterRuns = new AbortController();
let urgentWork = Promise.resolve();
let runMs = 0, shownReplications = 0, isTyped = false, isAgainstOpened = false;

/**
 * @param {Setting} setting
 * @param {Side} side
 * @param {{replications: number, before?: unknown}} request
 * @param {AbortSignal} signal
 */
async function viewOf(setting, side, request, signal) {
  const { replications } = request;
  const reply = await askAbout("view", request, { ...setting, ...side }, reporting(replications, signal));
  if (reply.error) return reply;
  const { snapshot, timeline } = reply.result;
  snapshots.set(`${replications} ${keyOfSubject(side)}`, { snapshot, timeline });
  if (snapshots.size > MAX_SNAPSHOTS) snapshots.delete([...snapshots.keys()][0]);
  return reply;
}

/**
 * @param {number} replications
 * @param {AbortSignal} signal
 */
function reporting(replications, signal) {
  signal.throwIfAborted();
  const onProgress = (/** @type {number} */ fraction) => working.send({ replications, fraction });
  onProgress(0);
  return { signal, onProgress };
}

/**
 * Shows a setting beside the one before, both with these replications.
 * @param {Setting} setting
 * @param {number} replications
 * @param {AbortSignal} signal
 * @returns {Promise<boolean>} whether it could be run
 */
async function showRun(setting, replications, signal) {
  const key = `${replications} ${setting.before && keyOfSubject(setting.before)}`;
  if (setting.before && !snapshots.has(key)) await viewOf(setting, setting.before, { replications }, signal);
  const began = performance.now(), before = snapshots.get(key);
  const reply = await viewOf(setting, setting, { replications, before: before?.snapshot }, signal);
  signal.throwIfAborted();
  if (reply.error) {
    runFailed.send(reply.error);
    return false;
  }
  if (replications === 1) runMs = performance.now() - began;
  if (setting.text === model.text) shownReplications = replications;
  viewed.send({ view: reply.result, setting, before: before?.timeline });
  return true;
}

/**
 * @param {Setting} setting
 * @param {number} replications
 * @param {AbortSignal} signal
 */
async function showDifference(setting, replications, signal) {
  const { name, files, text, before } = setting;
  if (!before) return;
  const { about, second } = beforeAndNow({ name, files, text }, before);
  const request = { settings: [{ name: "now", file: second, set: await setsOf(setting) }], replications, as_assumed: true, correction: "bonferroni", pairs_only: true };
  const reply = await askAbout("compare", request, about, { ...reporting(replications, signal), render: ["report"] });
  signal.throwIfAborted();
  compared.send(reply.error ? reply : { report: reply.report ?? "", replications });
}

/**
 * Two texts as files. Settings are named after their files, which stay beside the data that they name.
 * @param {{name: string, files: Files, text: string}} now
 * @param {Side} before
 */
function beforeAndNow({ name, files, text }, before) {
  const [first, second] = ["before.yaml", "now.yaml"].map(file => name.replace(/[^/\\]*$/, file));
  return { about: { name: first, ...before, files: { ...files, [second]: text } }, second };
}

const nextReplications = () => Math.max(4, 2 * shownReplications);
const isWorthMore = () => nextReplications() <= ENOUGH && 2 * nextReplications() * runMs < PATIENCE_MS;

/**
 * @param {Setting} setting
 * @param {boolean} isAsked whether the user wants another round, however long it takes
 */
async function refine(setting, isAsked) {
  laterRuns.abort();
  const { signal } = laterRuns = new AbortController();
  if (!isAsked) await pause(REST_MS);
  for (let isWanted = isAsked || isWorthMore(); isWanted; isWanted = isWorthMore()) {
    const replications = nextReplications();
    if (!await showRun(setting, replications, signal)) break;
    // The engine still has these replications.
    await showDifference(setting, replications, signal);
    if (!isWorthMore() || 2 * runMs < QUICK_MS) continue;
    working.send(null);
    await urgentWork;
  }
  signal.throwIfAborted();
  working.send(null);
}

const runWanted = oneAtATime(async () => {
  if (isTyped) await pause(REST_MS);
  const setting = wanted;
  if (setting?.text !== model.text) return;
  const own = firstRun = new AbortController();
  const overdue = setInterval(() => setting.text === model.text || own.abort(), QUICK_MS);
  await unlessCancelled(showRun(setting, 1, own.signal).then(hasRun => {
    if (hasRun && setting.text === model.text) unlessCancelled(refine(setting, false));
    else working.send(null);
  }));
  clearInterval(overdue);
});

/**
 * The steps since the text that the model is compared with.
 * @param {boolean} isWhole whether all settings that were tried under the same conditions count as the last change
 * @returns {import("./session.js").Step[]}
 */
export function comparedSteps(isWhole) {
  const { outside, text } = model;
  // Edits within options and scenarios leave the model as it is.
  const steps = model.steps.filter(step => !step.isOfVariant);
  if (outside?.after === text) return [{ text: outside.before, change: "edited in another program" }];
  if (isAgainstOpened) return steps;
  if (!isWhole) return steps.slice(-1).filter(step => step.kind !== "plain" && step.kind !== "shape");
  const last = steps.findLastIndex(step => step.kind !== "plain");
  const first = steps.findIndex((step, at) => step.kind !== "plain" && steps.slice(at).every(later => !later.kind || later.kind === "plain"));
  return last < 0 ? [] : steps.slice(first < 0 ? last : first);
}

/** @param {{text: string, outline: Outline}} current */
function runSetting({ text, outline }) {
  const { name, files, selected } = model, steps = comparedSteps(false), isVariant = Boolean(variantName(selected));
  // An option or a scenario is compared with the model, and the model with an earlier text.
  const before = isVariant || steps.length ? { text: isVariant ? text : steps[0].text, selected: undefined } : undefined;
  const changes = isVariant ? [`The model → ${entryInWords(selected)}`] : changesOf(steps);
  wanted = { name, files, text, selected, outline, changes, before: !isVariant && before?.text === text ? undefined : before };
  runWanted();
}

/** @param {Promise<void>} work that gets the processor before more than the first replications do */
export function giveWayTo(work) {
  urgentWork = work;
}

/** Stops all runs; what is shown stays. */
export function stopRuns() {
  firstRun.abort();
  laterRuns.abort();
  working.send(null);
}

/** Adds replications, or starts again after a stop. */
export function runMore() {
  if (!wanted) return;
  if (shownReplications) unlessCancelled(refine(wanted, true));
  else runSetting(wanted);
}

/** @param {boolean} isOpened whether to compare with the model as it was opened, and not with the last setting */
export function compareWithOpened(isOpened) {
  isAgainstOpened = isOpened;
  stopRuns();
  if (wanted) runSetting(wanted);
}

export function enableRuns() {
  opened.listen(() => {
    stopRuns();
    snapshots.clear();
    wanted = undefined;
  });
  changed.listen(gesture => {
    isTyped = gesture === "typing";
    shownReplications = 0;
    laterRuns.abort();
    if (gesture === "selection") wanted = undefined;
    if (gesture === "selection" || runMs > QUICK_MS) firstRun.abort();
  });
  outlined.listen(runSetting);
}
