// Paints the state of one window onto the boxes and arrows of the diagram.
import { all, one } from "../../report/media/html/assets/dom.js";
import { formatted } from "../../report/media/html/assets/figures.js";
import { drawn } from "./elements.js";
import { labelSpots } from "./labels.js";
import { LONG_QUEUE, NOTABLE_SHARE } from "./timeline.js";

/** The shares of failed calls from which the colours `e1` to `e4` apply. */
const FAILURE_STEPS = [NOTABLE_SHARE, .001, .01, .1];
const CACHE_WIDTH = 70;
/** Half the height of the lid of a cylinder, as the engine draws it. */
const LID_RADIUS = 4;

/** @typedef {(timeline: Timeline, at: number) => void} Painter */

/** @param {number} share */
const failureClass = share => "e" + FAILURE_STEPS.filter(least => share >= least).length;
/** @param {number} share */
const wholePercent = share => `${Math.round(share * 100)} %`;

/**
 * A tag on the upper edge of a box.
 * @param {Outline["nodes"][number]["caches"]} caches
 * @param {number} x its left end
 * @param {number} y the upper edge of the box
 */
function cacheTag(caches, x, y) {
  const tag = drawn("g", { class: "cache" }), textContent = caches.length > 1 ? `${caches.length} caches` : `cache ${caches[0].hit_ratio ?? ""}`;
  tag.append(drawn("rect", { x, y: y - 10, width: CACHE_WIDTH, height: 14, rx: 7 }),
    Object.assign(drawn("text", { x: x + CACHE_WIDTH / 2, y: y + .5, "text-anchor": "middle" }), { textContent }));
  return tag;
}

/**
 * Keeps the fill of a database within its wall, below the lid.
 * @param {SVGElement} fill
 * @param {DOMRect} bounds of the cylinder
 * @param {string} id
 */
function cylinderWall(fill, { x, y, width, height }, id) {
  const clip = drawn("clipPath", { id }), arc = `a${width / 2} ${LID_RADIUS} 0 0`;
  clip.append(drawn("path", { d: `M${x} ${y + LID_RADIUS + 1}${arc} 0 ${width} 0v${height - 2 * LID_RADIUS - 2}${arc} 1 ${-width} 0z` }));
  fill.setAttribute("clip-path", `url(#${id})`);
  return clip;
}

/**
 * @param {SVGGElement} group
 * @param {Outline["nodes"][number]} node
 * @returns {Painter}
 */
export function nodePainter(group, node) {
  const box = /** @type {SVGGraphicsElement} */ (one(".box", group)), note = one("text.small", group);
  const { x, y, width, height } = box.getBBox();
  const fill = drawn("rect", { class: "busy", x: x + 1, y: y + 1, width: 0, height: height - 2, rx: 4 });
  const waiting = drawn("rect", { class: "waiting", x: x + 4, y: y + height - 3, width: 0, height: 6, rx: 3 });
  box.after(fill, waiting);
  if (node.kind === "service" && box.matches("path")) fill.before(cylinderWall(fill, box.getBBox(), `wall-${group.dataset.node}`));
  box.before(drawn("rect", { class: "halo", x: x - 2, y: y - 2, width: width + 4, height: height + 4, rx: node.kind === "workload" ? 22 : 7 }));
  if (node.caches.length) group.append(cacheTag(node.caches, x + width - CACHE_WIDTH - 4, y));
  group.append(Object.assign(drawn("text", { class: "guess", x: x + width - 2 - (node.caches.length && CACHE_WIDTH + 6), y: y - 3, "text-anchor": "end" }), { textContent: "assumed" }));
  const badge = drawn("g", { class: "badge", transform: `translate(${x + 1} ${y + 3})` });
  badge.append(drawn("circle", { r: 8 }), Object.assign(drawn("text", { y: 4, "text-anchor": "middle" }), { textContent: "!" }));
  group.append(badge, drawn("circle", { class: "handle", cx: x + width, cy: y + height / 2, r: 5 }));
  return (timeline, at) => {
    const series = timeline.nodes[Number(group.dataset.node)];
    const [busy, queue, failing, down, rate] = [series.busy, series.queue, series.failing, series.down, series.rate].map(of => of[at] ?? 0);
    const longest = Math.max(LONG_QUEUE, ...series.queue.map(Number));
    fill.setAttribute("class", busy < .9 ? "busy" : "hot");
    fill.setAttribute("width", String((width - 2) * Math.min(busy, 1)));
    waiting.setAttribute("width", String(queue < .5 ? 0 : (width - 8) * Math.sqrt(queue / longest)));
    box.setAttribute("class", `box ${failureClass(down > .99 ? 1 : failing)}${down > .005 ? " down" : ""}`);
    const first = down > .005 ? `${wholePercent(down)} down`
      : series.busy.length ? `${wholePercent(busy)} util.` : series.rate.length ? formatted("rate", rate) : "";
    const second = queue >= .5 ? `${formatted("count", Math.round(queue))} queued` : failing >= .005 ? `${wholePercent(failing)} fail` : "";
    note.textContent = [first, second].filter(Boolean).join(" · ");
  };
}

/**
 * @param {SVGGElement} group
 * @param {SVGGElement} labels the layer above all boxes and arrows
 * @returns {Painter}
 */
export function linkPainter(group, labels) {
  const edge = /** @type {SVGPathElement} */ (one("path.edge", group)), tip = one("path.tip", group);
  const from = Number(group.dataset.from), to = Number(group.dataset.to), aside = edge.classList.contains("aside") ? " aside" : "";
  const isCrowded = group.classList.contains("crowded");
  // Arrows from one box part early, so their labels are apart behind the middle.
  const { x, y } = edge.getPointAtLength(Math.max(edge.getTotalLength() / 2, edge.getTotalLength() - (isCrowded ? 24 : 34)));
  const spots = isCrowded ? [{ x, y: y - 13 }, { x, y: y + 13 }] : labelSpots(edge, { x, y });
  const [above, below] = ["failures", "retries"].map((what, at) => drawn("text", { class: `share ${what}`, x: spots[at].x, y: spots[at].y + 4, "text-anchor": "middle" }));
  const breaker = drawn("path", { class: "breaker" });
  edge.before(drawn("path", { class: "halo", d: edge.getAttribute("d") ?? "" }));
  labels.append(breaker, above, below);
  return (timeline, at) => {
    const link = timeline.links.find(each => each.from === from && each.to === to);
    if (!link) return;
    const [rate, attempts, open] = [link.rate, link.attempts, link.open].map(of => of[at] ?? 0);
    // Calls that hang do not end in every window.
    const failing = link.failing.slice(Math.max(0, at - 3), at + 1).findLast(share => share !== null) ?? 0;
    const isTight = isCrowded || timeline.links.some(other => other.from === to && other.to === from);
    // A fallback hides the failures of calls to a service that is down.
    const isDead = rate > 0 && (timeline.nodes[to].down[at] ?? 0) > .99, colour = failureClass(isDead ? 1 : failing);
    const isOpen = open > .05, tries = rate ? attempts / rate : 0;
    edge.setAttribute("class", `edge ${colour}${aside}${attempts ? " flowing" : ""}`);
    edge.setAttribute("stroke-width", String(Math.min(6, 1.2 + .45 * Math.log1p(attempts))));
    tip.setAttribute("class", `tip ${colour}`);
    above.textContent = failing >= .01 ? wholePercent(failing) + (isCrowded ? "" : " fail") : isDead ? "fallback" : "";
    below.textContent = isOpen ? "open" : tries >= 1.1 && !isTight ? `${tries.toFixed(1)} tries` : "";
    breaker.classList.toggle("open", isOpen);
    const lever = `M${x - 7} ${y}a7 7 0 1 0 14 0a7 7 0 1 0 -14 0m3 ${isOpen ? "2l7 -5" : "0h8"}`;
    breaker.setAttribute("d", link.open.length ? lever : "");
  };
}

/** Hides each label that would crowd another; failures count more than retries. */
export function partLabels() {
  /** @type {DOMRect[]} */
  const taken = [];
  const labels = all("#diagram .labels text:not(:empty)").map(label => ({ label, own: label.getBoundingClientRect() }));
  const rank = (/** @type {typeof labels[0]} */ { label }) => Number(label.classList.contains("retries"));
  for (const { label, own } of labels.sort((a, b) => rank(a) - rank(b))) {
    const isFree = taken.every(other => other.right < own.left || own.right < other.left || Math.abs(other.top - own.top) > 1.3 * own.height);
    label.style.visibility = isFree ? "" : "hidden";
    if (isFree) taken.push(own);
  }
}
