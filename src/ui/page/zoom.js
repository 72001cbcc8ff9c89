// Zooms and pans the diagram, and expands it to the whole window. Panning scrolls its frame, as the arrow keys do.
import { all, one } from "../../report/media/html/assets/dom.js";
import { Topic } from "./events.js";
import { opened } from "./session.js";

/** In pixels per unit of the drawing. At the least, the largest model that a page takes still fits. */
const MIN_ZOOM = .03, MAX_ZOOM = 3;
const ZOOM_STEP = 1.25;
/** The movement of a mouse wheel that makes one step: a notch. A pinch arrives as many small movements. */
const WHEEL_NOTCH = 100;
/** In pixels. A shorter movement counts as a click. */
export const LEAST_DRAG = 8;

/** The boxes are in new places. */
export const redrawn = new Topic();

/** @returns {SVGSVGElement | null} */
export const diagramSvg = () => document.querySelector("#diagram svg");

/** @param {number} [scale] without one, the style sheet chooses */
export function setZoom(scale) {
  one("#diagram").classList.toggle("zoomed", Boolean(scale));
  one("#diagram").style.setProperty("--zoom", String(Math.min(MAX_ZOOM, Math.max(MIN_ZOOM, scale ?? 1))));
  redrawn.send(undefined);
}

/**
 * @param {number} factor
 * @param {{x: number, y: number}} [fixed] the point of the window that stays in place; by default the middle of the frame
 */
function zoomBy(factor, fixed) {
  const svg = diagramSvg();
  if (!svg) return;
  const frame = one("#diagram .topology"), outer = frame.getBoundingClientRect(), before = svg.getBoundingClientRect();
  const { x, y } = fixed ?? { x: outer.x + outer.width / 2, y: outer.y + outer.height / 2 };
  setZoom(factor * before.width / svg.viewBox.baseVal.width);
  const after = svg.getBoundingClientRect(), growth = after.width / before.width;
  frame.scrollBy(after.x + (x - before.x) * growth - x, after.y + (y - before.y) * growth - y);
}

function zoomToFit() {
  const size = diagramSvg()?.viewBox.baseVal;
  if (!size) return;
  // The frame grows with the drawing, up to its limit.
  setZoom(MAX_ZOOM);
  const { clientWidth, clientHeight } = one("#diagram .topology");
  setZoom(Math.min(ZOOM_STEP, (clientWidth - 1) / size.width, (clientHeight - 1) / size.height));
}

/** @param {boolean} [isExpanded] by default the opposite of now */
function expandDiagram(isExpanded) {
  one("#expand").ariaPressed = String(one("#workspace").classList.toggle("expanded", isExpanded));
}

/**
 * A drag from a box draws an arrow instead, and a finger scrolls by itself.
 * @param {PointerEvent} down
 */
function dragDiagram(down) {
  if (down.button || down.pointerType === "touch" || !(down.target instanceof SVGElement) || down.target.closest("g.node")) return;
  const frame = one("#diagram .topology"), { scrollLeft, scrollTop } = frame, ended = new AbortController(), { signal } = ended;
  addEventListener("pointermove", ({ x, y }) => {
    // With the pointer captured, the drag does not end as a click on an arrow.
    if (Math.hypot(x - down.x, y - down.y) > LEAST_DRAG && frame.isConnected) frame.setPointerCapture(down.pointerId);
    frame.scrollTo(scrollLeft + down.x - x, scrollTop + down.y - y);
  }, { signal });
  for (const end of ["pointerup", "pointercancel"]) addEventListener(end, () => ended.abort(), { signal });
}

export function enableZoom() {
  const zoomIn = () => zoomBy(ZOOM_STEP);
  /** @type {Record<string, (() => void) | undefined>} */
  const byKey = { "+": zoomIn, "=": zoomIn, "-": () => zoomBy(1 / ZOOM_STEP), 0: zoomToFit, Escape: () => expandDiagram(false) };
  for (const control of all("[data-zoom]")) control.onclick = () => byKey[control.dataset.zoom ?? ""]?.();
  one("#expand").onclick = () => expandDiagram();
  one("#system").addEventListener("keydown", ({ key, ctrlKey, metaKey }) => ctrlKey || metaKey || byKey[key]?.());
  one("#diagram").addEventListener("pointerdown", dragDiagram);
  one("#diagram").addEventListener("wheel", event => {
    if (!event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    zoomBy(ZOOM_STEP ** (-event.deltaY / WHEEL_NOTCH), event);
  }, { passive: false });
  opened.listen(() => {
    expandDiagram(false);
    setZoom();
  });
}
