// The time of the run: a strip of failed requests and faults, to scrub and to play.
import { tickLabels, placeBandNames } from "../../report/html/assets/curves.js";
import { make, one } from "../../report/html/assets/dom.js";
import { formatted } from "../../report/html/assets/figures.js";
import { drawn } from "./elements.js";
import { Topic } from "./events.js";
import { viewed } from "./runs.js";
import { opened } from "./session.js";

/** The time in which a whole run is played. */
const PLAY_MS = 15_000;

/** @type {Topic<{timeline: Timeline, outline: Outline, at: number}>} The window that is shown. */
export const framed = new Topic();
/** @type {Topic<number>} The user has moved to this second. */
export const scrubbed = new Topic();

const scrubber = /** @type {HTMLInputElement} */ (one("#scrubber"));
/** @type {{timeline: Timeline, outline: Outline, failing: number[]} | undefined} */
let shownRun;
/** @type {number | undefined} The second that the user has chosen; until then, the worst window is shown. */
let chosenSecond;
/** @type {ReturnType<typeof setInterval> | undefined} */
let player;

/**
 * By window, the share of the requests of all workloads that failed.
 * @param {Timeline} timeline
 * @param {Outline} outline
 */
function failedShares({ windows, nodes }, outline) {
  const workloads = nodes.filter((_, at) => outline.nodes[at].kind === "workload");
  return Array.from({ length: windows }, (_, at) => {
    let failed = 0, total = 0;
    for (const { rate, failing } of workloads) {
      failed += (rate[at] ?? 0) * (failing[at] ?? 0);
      total += rate[at] ?? 0;
    }
    return total ? failed / total : 0;
  });
}

/** @param {{view: View, setting: {outline: Outline}}} run */
function showStrip({ view: { timeline }, setting: { outline } }) {
  const { windows, window_s, faults } = timeline, failing = failedShares(timeline, outline);
  shownRun = { timeline, outline, failing };
  one("#timeline").hidden = !windows;
  if (!windows) return;
  // The root keeps small shares visible.
  const steps = failing.map((share, at) => `V${1 - Math.sqrt(share)}H${at + 1}`).join("");
  const bands = faults.map(({ from_s, to_s }) =>
    drawn("rect", { x: from_s / window_s, width: Math.max((to_s - from_s) / window_s, windows / 500), height: 1 }));
  one("#strip svg").setAttribute("viewBox", `0 0 ${windows} 1`);
  one("#strip svg").replaceChildren(...bands, drawn("path", { d: `M0 1${steps}V1Z` }));
  const firsts = faults.filter((fault, at) => faults.findIndex(other => other.label === fault.label) === at);
  one("#strip .bands").replaceChildren(...firsts.map(({ label, from_s }) => {
    const name = make("span", {}, label);
    name.dataset.x = String(from_s);
    return name;
  }));
  layOutStrip();
  scrubber.max = String(windows - 1);
  scrubber.valueAsNumber = chosenSecond === undefined ? worstWindow(failing) : Math.floor(chosenSecond / window_s);
  showFrame();
}

/** @param {number[]} failing */
const worstWindow = failing => failing.lastIndexOf(Math.max(...failing));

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
  const state = failing[at] ? `${formatted("share", failing[at])} fail` : "none fail";
  one("#moment").replaceChildren(make("b", {}, time), make("small", { className: failing[at] ? "bad" : "soft" }, state));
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
  one("#play").classList.toggle("playing", isPlaying);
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
    shownRun = chosenSecond = undefined;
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
