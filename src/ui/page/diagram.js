// The engine's drawing of the system, made clickable and painted with the state of one window.
import { all, one } from "../../report/html/assets/dom.js";
import { formatted } from "../../report/html/assets/figures.js";
import { drawn, parsed } from "./elements.js";
import { keyOfCall, keyOfNode, select, selected } from "./parts.js";
import { opened, outlined } from "./session.js";
import { framed } from "./timeline.js";

/** The shares of failed calls from which the colours `e1` to `e4` apply, as in reports. */
const FAILURE_STEPS = [Number.MIN_VALUE, .001, .01, .1];
/** A bar for a queue is full at this length or the longest of the run. */
const LONG_QUEUE = 100;

/** @typedef {(timeline: Timeline, at: number) => void} Painter */

/** @type {{markup: string, painters: Painter[], targets: {group: SVGGElement, keys: string[]}[]}} */
let drawing = { markup: "", painters: [], targets: [] };

/** @param {number} share */
const failureClass = share => "e" + FAILURE_STEPS.filter(least => share >= least).length;
/** @param {number} share */
const wholePercent = share => `${Math.round(share * 100)} %`;

/** @param {Outline} outline */
function drawSystem(outline) {
  if (outline.diagram === drawing.markup) return;
  const focused = drawing.targets.find(({ group }) => group === document.activeElement)?.keys[0];
  drawing = { markup: outline.diagram, painters: [], targets: [] };
  one("#diagram").replaceChildren(...all(":scope > :not(.legend)", parsed(outline.diagram)));
  one("#diagram").querySelector("svg")?.setAttribute("role", "group");
  const labels = drawn("g", { class: "labels" });
  for (const group of /** @type {SVGGElement[]} */ (all("#diagram g.link", document))) {
    const from = Number(group.dataset.from), to = Number(group.dataset.to);
    const calls = outline.links.find(link => link.from === from && link.to === to)?.calls ?? [];
    drawing.painters.push(linkPainter(group, labels));
    if (calls.length) addTarget(group, `call from ${outline.nodes[from].name} to ${outline.nodes[to].name}`, calls.map(keyOfCall));
  }
  for (const group of /** @type {SVGGElement[]} */ (all("#diagram g.node", document))) {
    const node = outline.nodes[Number(group.dataset.node)];
    drawing.painters.push(nodePainter(group, node));
    addTarget(group, `${node.kind} ${node.name}`, [keyOfNode(node)]);
  }
  one("#diagram").querySelector("svg")?.append(labels);
  drawing.targets.find(({ keys }) => keys[0] === focused)?.group.focus();
}

/**
 * @param {SVGGElement} group
 * @param {string} label
 * @param {string[]} keys of the parts that it stands for
 */
function addTarget(group, label, keys) {
  Object.assign(group, { tabIndex: 0, role: "button", ariaLabel: label });
  group.onclick = () => select(keys[0]);
  group.onkeydown = event => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    select(keys[0]);
    one("#part").focus();
  };
  drawing.targets.push({ group, keys });
}

/**
 * @param {SVGGElement} group
 * @param {Outline["nodes"][number]} node
 * @returns {Painter}
 */
function nodePainter(group, node) {
  const box = /** @type {SVGGraphicsElement} */ (one(".box", group)), note = one("text.small", group);
  const { x, y, width, height } = box.getBBox();
  const fill = drawn("rect", { class: "busy", x: x + 1, y: y + 1, width: 0, height: height - 2, rx: 4 });
  const waiting = drawn("rect", { class: "waiting", x, y: y + height + 2, width: 0, height: 5, rx: 2 });
  box.after(fill, waiting);
  box.before(drawn("rect", { class: "halo", x: x - 4, y: y - 4, width: width + 8, height: height + 8, rx: node.kind === "workload" ? 24 : 8 }));
  group.append(Object.assign(drawn("text", { class: "guess", x: x + width - 2, y: y - 3, "text-anchor": "end" }), { textContent: "assumed" }));
  return (timeline, at) => {
    const series = timeline.nodes[Number(group.dataset.node)];
    const [busy, queue, failing, down, rate] = [series.busy, series.queue, series.failing, series.down, series.rate].map(of => of[at] ?? 0);
    const longest = Math.max(LONG_QUEUE, ...series.queue.map(Number));
    fill.setAttribute("class", busy < .9 ? "busy" : "hot");
    fill.setAttribute("width", String((width - 2) * Math.min(busy, 1)));
    waiting.setAttribute("width", String(queue < .5 ? 0 : width * Math.sqrt(queue / longest)));
    box.setAttribute("class", `box ${failureClass(failing)}${down > .005 ? " down" : ""}`);
    const first = down > .005 ? `${wholePercent(down)} down`
      : series.busy.length ? `${wholePercent(busy)} busy` : series.rate.length ? formatted("rate", rate) : "";
    const second = queue >= .5 ? `${formatted("count", Math.round(queue))} waiting` : failing >= .005 ? `${wholePercent(failing)} fail` : "";
    note.textContent = [first, second].filter(Boolean).join(" · ");
  };
}

/**
 * @param {SVGGElement} group
 * @param {SVGGElement} labels the layer above all boxes and arrows
 * @returns {Painter}
 */
function linkPainter(group, labels) {
  const edge = /** @type {SVGPathElement} */ (one("path.edge", group)), tip = one("path.tip", group);
  const from = Number(group.dataset.from), to = Number(group.dataset.to), aside = edge.classList.contains("aside") ? " aside" : "";
  // Arrows from one box part early, so their labels are apart behind the middle.
  const { x, y } = edge.getPointAtLength(Math.max(edge.getTotalLength() / 2, edge.getTotalLength() - 34));
  const [above, below] = [y - 9, y + 17].map(level => drawn("text", { class: "share", x, y: level, "text-anchor": "middle" }));
  const breaker = drawn("path", { class: "breaker" });
  edge.before(drawn("path", { class: "halo", d: edge.getAttribute("d") ?? "" }));
  labels.append(breaker, above, below);
  return (timeline, at) => {
    const link = timeline.links.find(each => each.from === from && each.to === to);
    if (!link) return;
    const [failing, rate, attempts, open] = [link.failing, link.rate, link.attempts, link.open].map(of => of[at] ?? 0);
    const isOpen = open > .05, tries = rate ? attempts / rate : 0;
    edge.setAttribute("class", `edge ${failureClass(failing)}${aside}`);
    edge.setAttribute("stroke-width", String(Math.min(6, 1.2 + .45 * Math.log1p(attempts))));
    tip.setAttribute("class", `tip ${failureClass(failing)}`);
    above.textContent = failing >= .01 ? `${wholePercent(failing)} fail` : "";
    below.textContent = isOpen ? "breaker open" : tries >= 1.1 ? `${tries.toFixed(1)} tries` : "";
    breaker.classList.toggle("open", isOpen);
    const lever = `M${x - 7} ${y}a7 7 0 1 0 14 0a7 7 0 1 0 -14 0m3 ${isOpen ? "2l7 -5" : "0h8"}`;
    breaker.setAttribute("d", link.open.length ? lever : "");
  };
}

export function enableDiagram() {
  opened.listen(() => {
    drawing = { markup: "", painters: [], targets: [] };
    one("#diagram").replaceChildren();
  });
  outlined.listen(({ outline }) => {
    drawSystem(outline);
    for (const group of all("#diagram g.node")) {
      group.classList.toggle("assumed", outline.nodes[Number(group.dataset.node)].controls.some(control => control.assumed));
    }
  });
  framed.listen(({ timeline, outline, at }) => {
    if (outline.diagram === drawing.markup) drawing.painters.forEach(paint => paint(timeline, at));
  });
  selected.listen(({ part }) => {
    for (const { group, keys } of drawing.targets) group.classList.toggle("selected", keys.includes(part?.key ?? ""));
  });
}
