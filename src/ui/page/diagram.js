// The engine's drawing of the system, made clickable. Of a large system it has only the path of its trouble.
import { all, one } from "../../report/media/html/assets/dom.js";
import { drawn, parsed } from "./elements.js";
import { oneAtATime } from "./events.js";
import { linkPainter, nodePainter, partLabels } from "./painters.js";
import { parts, select, selected, selectedPart } from "./parts.js";
import { viewed } from "./runs.js";
import { askAbout, model, opened, outlined } from "./session.js";
import { framed } from "./timeline.js";
import { redrawn, setZoom } from "./zoom.js";

/** A model that is opened with more boxes than this is folded. */
const MAX_BOXES = 20;

/** @type {{source: string, whole: string, painters: import("./painters.js").Painter[]}} */
let drawing = { source: "", whole: "", painters: [] };
/** @type {{text: string, outline: Outline} | undefined} */
let drawnModel;
/** @type {{timeline: Timeline, outline: Outline, at: number} | undefined} */
let lastFrame;
/** @type {boolean | undefined} */
let isFolded;
/** @type {string[]} The names of the boxes on the path of the last trouble. */
let troubledNames = [];

/**
 * The troubled and the selected boxes, each with that route of requests to it which adds the fewest boxes.
 * @param {Outline} outline
 */
function unfoldedNames({ nodes, routes }) {
  const troubled = troubledNames.map(name => nodes.findIndex(node => node.name === name)).filter(at => at >= 0);
  // Callees come first, because their routes also lead to their callers.
  const shown = new Set([...troubled, ...selectedPart()?.boxes?.toReversed() ?? []]);
  const added = (/** @type {number[]} */ route) => route.filter(at => !shown.has(at)).length;
  for (const box of [...shown]) routes[box].toSorted((first, second) => added(first) - added(second))[0]?.forEach(at => shown.add(at));
  return nodes.filter((_, at) => shown.has(at)).map(({ name }) => name);
}

const drawWanted = oneAtATime(async () => {
  if (!drawnModel) return;
  const asked = drawnModel, { text, outline } = asked, count = outline.nodes.length;
  isFolded ??= count > MAX_BOXES;
  const only = isFolded ? unfoldedNames(outline) : [], source = only + outline.diagram + JSON.stringify(outline.nodes.map(node => node.caches.map(cache => cache.hit_ratio)));
  one("#whole").hidden = !isFolded && count <= MAX_BOXES;
  one("#whole").textContent = isFolded ? `Show ${count - only.length} more boxes` : "Show only the path";
  if (source !== drawing.source) {
    const reply = isFolded ? await askAbout("outline", { only }, { ...model, text }) : { result: outline, error: undefined };
    if (asked !== drawnModel || reply.error) return;
    drawing = { source, whole: outline.diagram, painters: drawSystem(reply.result) };
    paintFrame();
    redrawn.send(undefined);
  }
  markSelection();
});

/** @param {Outline} outline */
function drawSystem({ diagram, drawn: positions, nodes }) {
  const focused = document.activeElement?.closest("#diagram g")?.ariaLabel;
  const { scrollLeft = 0, scrollTop = 0 } = document.querySelector("#diagram .topology") ?? {};
  one("#diagram").replaceChildren(...all(":scope > :not(.legend)", parsed(diagram)));
  const svg = /** @type {SVGSVGElement} */ (one("#diagram svg")), labels = drawn("g", { class: "labels" });
  svg.role = "group";
  svg.classList.toggle("large", positions.length > MAX_BOXES);
  Object.assign(one("#diagram .topology"), { tabIndex: 0, role: "group", ariaLabel: "Diagram. Plus and minus zoom, and the arrow keys pan." });
  svg.style.setProperty("--ratio", String(svg.viewBox.baseVal.width / svg.viewBox.baseVal.height));
  svg.style.setProperty("--width", svg.viewBox.baseVal.width + "px");
  const painters = /** @type {SVGGElement[]} */ (all("g.link, g.node", svg)).map(group => {
    const { dataset } = group, ends = dataset.node ? ["node"] : ["from", "to"];
    for (const end of ends) dataset[end] = String(positions[Number(dataset[end])]);
    dataset.boxes = ends.map(end => dataset[end]).join();
    const [first, second] = ends.map(end => nodes[Number(dataset[end])]), part = partOfGroup(group);
    dataset.key = part?.key;
    addTarget(group, second ? `${part?.kind} from ${first.name} to ${second.name}` : `${first.kind} ${first.name}`);
    if (group.ariaLabel === focused) group.focus();
    return second ? linkPainter(group, labels) : nodePainter(group, first);
  });
  svg.append(labels);
  one("#diagram .topology").scrollTo(scrollLeft, scrollTop);
  return painters;
}

/** @param {SVGGElement} group */
const partOfGroup = group => parts.find(part => part.boxes?.join() === group.dataset.boxes);

/**
 * @param {SVGGElement} group
 * @param {string} label
 */
function addTarget(group, label) {
  // Many arrows would be too many stops; the list of parts has them all.
  Object.assign(group, { tabIndex: group.classList.contains("crowded") ? -1 : 0, role: "button", ariaLabel: label });
  group.onclick = () => select(partOfGroup(group)?.key);
  group.onkeydown = event => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    select(partOfGroup(group)?.key);
    one("#part").focus();
  };
}

function paintFrame() {
  if (lastFrame?.outline.diagram !== drawing.whole) return;
  for (const paint of drawing.painters) paint(lastFrame.timeline, lastFrame.at);
  partLabels();
}

function markSelection() {
  const boxes = selectedPart()?.boxes?.join();
  for (const group of /** @type {SVGGElement[]} */ (all("#diagram [data-boxes]"))) {
    const wasSelected = group.classList.contains("selected");
    if (group.classList.toggle("selected", group.dataset.boxes === boxes) && !wasSelected) bringIntoSight(group);
    if (group.dataset.node) group.classList.toggle("assumed", Boolean(partOfGroup(group)?.controls.some(control => control.assumed)));
    else group.classList.toggle("near", [group.dataset.from, group.dataset.to].includes(boxes));
  }
}

/**
 * Scrolls the drawing, but not the page, if a box or an arrow is out of sight.
 * @param {SVGGElement} group
 */
function bringIntoSight(group) {
  const frame = one("#diagram .topology"), outer = frame.getBoundingClientRect(), inner = group.getBoundingClientRect();
  if (inner.left >= outer.left && inner.right <= outer.right && inner.top >= outer.top && inner.bottom <= outer.bottom) return;
  frame.scrollBy((inner.left + inner.right - outer.left - outer.right) / 2, (inner.top + inner.bottom - outer.top - outer.bottom) / 2);
}

export function enableDiagram() {
  one("#whole").onclick = () => {
    isFolded = !isFolded;
    setZoom();
    drawWanted();
  };
  opened.listen(() => {
    drawing = { source: "", whole: "", painters: [] };
    drawnModel = lastFrame = isFolded = undefined;
    troubledNames = [];
    one("#diagram").replaceChildren();
  });
  outlined.listen(current => { drawnModel = current; });
  // `selected` fires after every new outline, so this also draws a changed model.
  selected.listen(drawWanted);
  viewed.listen(({ view: { diagnosis }, setting }) => {
    if (diagnosis) troubledNames = diagnosis.path.map(at => setting.outline.nodes[at].name);
    drawWanted();
  });
  framed.listen(frame => {
    lastFrame = frame;
    paintFrame();
  });
}
