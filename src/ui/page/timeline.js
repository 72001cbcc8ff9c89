// The time of the run: a strip of failed requests and faults, to scrub and to play.
import { tickLabels, placeBandNames } from "../../report/media/html/assets/curves.js";
import { make, one } from "../../report/media/html/assets/dom.js";
import { formatted } from "../../report/media/html/assets/figures.js";
import { drawn } from "./elements.js";
import { Topic } from "./events.js";
import { viewed } from "./runs.js";
import { opened } from "./session.js";

/** The time in which a whole run is played. */
const PLAY_MS = 15_000;
/** Queues are drawn against this length, or against the longest of the run if that is longer. */
export const LONG_QUEUE = 100;
/** Shares below this come from a few failures, averaged over many windows. */
export const NOTABLE_SHARE = .0001;

/** @type {Topic<{timeline: Timeline, outline: Outline, at: number}>} The window that is shown. */
export const framed = new Topic();
/** @type {Topic<number>} The user has moved to this second. */
export const scrubbed = new Topic();

const scrubber = /** @type {HTMLInputElement} */ (one("#scrubber"));
/** @type {{timeline: Timeline, outline: Outline, failing: number[]} | undefined} */
let shownRun;
/** @type {number | undefined} The second that the user has chosen; until then, the worst window is shown. */
let chosenSecond;
/** @type {number | undefined} */
let troubledSecond;
/** @type {ReturnType<typeof setInterval> | undefined} */
let player;

/**
 * By window, the share of the requests of all workloads that failed.
 * @param {Timeline} timeline
 */
function failedShares({ windows, nodes }) {
  // Only workloads have requests and no queue.
  const workloads = nodes.filter(({ queue }) => !queue.length);
  return Array.from({ length: windows }, (_, at) => {
    let failed = 0, total = 0;
    for (const { rate, failing } of workloads) {
      failed += (rate[at] ?? 0) * (failing[at] ?? 0);
      total += rate[at] ?? 0;
    }
    return total ? failed / total : 0;
  });
}

/**
 * By window, the requests and messages that wait anywhere.
 * @param {Timeline} timeline
 */
const waitingTotals = ({ windows, nodes }) =>
  Array.from({ length: windows }, (_, at) => nodes.reduce((sum, { queue }) => sum + (queue[at] ?? 0), 0));

/**
 * The shares as steps over seconds. The root keeps small shares visible.
 * @param {Timeline} timeline
 */
const failureSteps = timeline =>
  "M0 1" + failedShares(timeline).map((share, at) => `V${1 - Math.sqrt(share)}H${(at + 1) * timeline.window_s}`).join("");

/**
 * Faults, failures and queues over time.
 * @param {Element} svg
 * @param {Timeline} timeline
 * @param {Timeline} [before]
 */
export function drawStrip(svg, timeline, before) {
  const { windows, window_s, faults } = timeline, seconds = windows * window_s;
  const waiting = waitingTotals(timeline), longest = Math.max(LONG_QUEUE, ...waiting);
  svg.setAttribute("viewBox", `0 -.25 ${seconds} 1.25`);
  svg.replaceChildren(
    ...faults.map(({ from_s, to_s }) => drawn("rect", { x: from_s, y: -.25, width: Math.max(to_s - from_s, seconds / 300), height: .17 })),
    drawn("path", { d: failureSteps(timeline) + "V1Z" }),
    drawn("path", { class: "waiting", d: "M" + waiting.map((count, at) => `${(at + .5) * window_s} ${1 - count / longest}`).join("L") }),
    ...before ? [drawn("path", { class: "before", d: failureSteps(before) })] : []);
}

/** @param {{view: View, setting: {outline: Outline}, before?: Timeline}} run */
function showStrip({ view: { timeline, diagnosis, needs_cure }, setting: { outline }, before }) {
  const { windows, window_s, faults } = timeline, failing = failedShares(timeline);
  shownRun = { timeline, outline, failing };
  one("#timeline").hidden = !windows;
  if (!windows) return;
  drawStrip(one("#strip svg"), timeline, before);
  const firsts = faults.filter((fault, at) => faults.findIndex(other => other.label === fault.label) === at);
  one("#strip .bands").replaceChildren(...firsts.map(({ label, from_s }) => {
    const name = make("span", {}, label);
    name.dataset.x = String(from_s);
    return name;
  }));
  layOutStrip();
  scrubber.max = String(windows - 1);
  // After a cure, the moment that was bad stays in view.
  if (needs_cure || !before) troubledSecond = diagnosis?.at_s ?? undefined;
  const duringFault = faults.length ? (faults[0].from_s + faults[0].to_s) / 2 : undefined;
  scrubber.valueAsNumber = Math.floor((chosenSecond ?? troubledSecond ?? diagnosis?.at_s ?? duringFault ?? windows * window_s / 2) / window_s + 1e-6);
  showFrame();
}

function layOutStrip() {
  if (!shownRun?.timeline.windows) return;
  const axis = { u: /** @type {const} */ ("clock"), lo: 0, hi: shownRun.timeline.windows * shownRun.timeline.window_s };
  one("#timeline .x").replaceChildren(...tickLabels(axis, "left", Math.max(2, one("#strip").clientWidth / 110)));
  placeBandNames(one("#strip"), axis);
}

function showFrame() {
  if (!shownRun) return;
  const { timeline, outline, failing } = shownRun, at = scrubber.valueAsNumber;
  const time = formatted("clock", at * timeline.window_s);
  const isNotable = failing[at] >= NOTABLE_SHARE;
  const state = isNotable ? `${formatted("share", failing[at])} fail` : failing[at] ? "few fail" : "none fail";
  one("#moment").replaceChildren(make("b", {}, time), make("small", { className: isNotable ? "bad" : "soft" }, state));
  scrubber.ariaValueText = `${time}, ${state}`;
  one("#playhead").style.left = (at + .5) / timeline.windows * 100 + "%";
  framed.send({ timeline, outline, at });
}

function scrub() {
  if (!shownRun) return;
  chosenSecond = (scrubber.valueAsNumber + .5) * shownRun.timeline.window_s;
  showFrame();
  scrubbed.send(chosenSecond);
}

/** @param {boolean} isPlaying */
function setPlaying(isPlaying) {
  clearInterval(player);
  player = undefined;
  one("#system").classList.toggle("playing", isPlaying);
  one("#play").ariaLabel = isPlaying ? "Pause" : "Play";
  if (!isPlaying) return;
  const windows = Number(scrubber.max) + 1, began = performance.now();
  const from = chosenSecond === undefined || scrubber.value === scrubber.max ? 0 : scrubber.valueAsNumber;
  player = setInterval(() => {
    scrubber.valueAsNumber = from + Math.floor((performance.now() - began) / PLAY_MS * windows);
    scrub();
    if (scrubber.value === scrubber.max) setPlaying(false);
  }, 60);
}

export function enableTimeline() {
  opened.listen(() => {
    setPlaying(false);
    shownRun = chosenSecond = troubledSecond = undefined;
    one("#timeline").hidden = true;
  });
  viewed.listen(showStrip);
  scrubber.oninput = () => {
    setPlaying(false);
    scrub();
  };
  one("#play").onclick = () => setPlaying(player === undefined);
  new ResizeObserver(() => requestAnimationFrame(layOutStrip)).observe(one("#strip"));
}
