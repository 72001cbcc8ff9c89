// The engine's drawing of the system, made clickable and painted with the state of one window.
import { all, one } from "../../report/html/assets/dom.js";
import { formatted } from "../../report/html/assets/figures.js";
import { drawn, parsed } from "./elements.js";
import { keyOfCall, keyOfNode, select, selected } from "./parts.js";
import { opened, outlined } from "./session.js";
import { framed, LONG_QUEUE } from "./timeline.js";

/** The shares of failed calls from which the colours `e1` to `e4` apply, as in reports. */
const FAILURE_STEPS = [Number.MIN_VALUE, .001, .01, .1];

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
  const { scrollLeft = 0, scrollTop = 0 } = document.querySelector("#diagram .topology") ?? {};
  drawing = { markup: outline.diagram, painters: [], targets: [] };
  one("#diagram").replaceChildren(...all(":scope > :not(.legend)", parsed(outline.diagram)));
  const svg = one("#diagram").querySelector("svg");
  if (!svg) return;
  svg.role = "group";
  svg.style.setProperty("--ratio", String(svg.viewBox.baseVal.width / svg.viewBox.baseVal.height));
  svg.style.setProperty("--width", svg.viewBox.baseVal.width + "px");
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
  svg.append(labels);
  one("#diagram .topology").scrollTo(scrollLeft, scrollTop);
  offerWhole();
  drawing.targets.find(({ keys }) => keys[0] === focused)?.group.focus();
}

/**
 * @param {SVGGElement} group
 * @param {string} label
 * @param {string[]} keys of the parts that it stands for
 */
function addTarget(group, label, keys) {
  // Many arrows would be too many stops; the list of parts has them all.
  Object.assign(group, { tabIndex: group.classList.contains("crowded") ? -1 : 0, role: "button", ariaLabel: label });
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
  const waiting = drawn("rect", { class: "waiting", x: x + 4, y: y + height - 3, width: 0, height: 6, rx: 3 });
  box.after(fill, waiting);
  box.before(drawn("rect", { class: "halo", x: x - 2, y: y - 2, width: width + 4, height: height + 4, rx: node.kind === "workload" ? 22 : 7 }));
  group.append(Object.assign(drawn("text", { class: "guess", x: x + width - 2, y: y - 3, "text-anchor": "end" }), { textContent: "assumed" }));
  return (timeline, at) => {
    const series = timeline.nodes[Number(group.dataset.node)];
    const [busy, queue, failing, down, rate] = [series.busy, series.queue, series.failing, series.down, series.rate].map(of => of[at] ?? 0);
    const longest = Math.max(LONG_QUEUE, ...series.queue.map(Number));
    fill.setAttribute("class", busy < .9 ? "busy" : "hot");
    fill.setAttribute("width", String((width - 2) * Math.min(busy, 1)));
    waiting.setAttribute("width", String(queue < .5 ? 0 : (width - 8) * Math.sqrt(queue / longest)));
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
  const isCrowded = group.classList.contains("crowded");
  // Arrows from one box part early, so their labels are apart behind the middle.
  const { x, y } = edge.getPointAtLength(Math.max(edge.getTotalLength() / 2, edge.getTotalLength() - (isCrowded ? 24 : 34)));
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
    above.textContent = failing >= .01 ? wholePercent(failing) + (isCrowded ? "" : " fail") : "";
    below.textContent = isOpen ? "open" : tries >= 1.1 && !isCrowded ? `${tries.toFixed(1)} tries` : "";
    breaker.classList.toggle("open", isOpen);
    const lever = `M${x - 7} ${y}a7 7 0 1 0 14 0a7 7 0 1 0 -14 0m3 ${isOpen ? "2l7 -5" : "0h8"}`;
    breaker.setAttribute("d", link.open.length ? lever : "");
  };
}

function offerWhole() {
  const frame = document.querySelector("#diagram .topology");
  const isCut = frame && (frame.scrollWidth > frame.clientWidth + 8 || frame.scrollHeight > frame.clientHeight + 8);
  one("#whole").hidden = !isCut && one("#whole").ariaPressed !== "true";
}

/**
 * Scrolls the drawing, but not the page, if a box or an arrow is out of sight.
 * @param {SVGGElement} group
 */
function bringIntoSight(group) {
  const frame = one("#diagram .topology"), outer = frame.getBoundingClientRect(), inner = group.getBoundingClientRect();
  if (inner.right > outer.left && inner.left < outer.right && inner.bottom > outer.top && inner.top < outer.bottom) return;
  frame.scrollBy((inner.left + inner.right - outer.left - outer.right) / 2, (inner.top + inner.bottom - outer.top - outer.bottom) / 2);
}

export function enableDiagram() {
  one("#whole").onclick = () => one("#whole").ariaPressed = String(one("#diagram").classList.toggle("whole"));
  addEventListener("resize", offerWhole);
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
    for (const { group, keys } of drawing.targets) {
      const wasSelected = group.classList.contains("selected");
      if (group.classList.toggle("selected", keys.includes(part?.key ?? "")) && !wasSelected) bringIntoSight(group);
    }
  });
}
