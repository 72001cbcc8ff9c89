// Finds places for the labels of an arrow, where they cannot be taken for those of another arrow.
import { all } from "../../report/media/html/assets/dom.js";

/** @typedef {{x: number, y: number}} Spot */

/** In units of the drawing: half of the size of the longest label, and the distance of its middle from its arrow. */
const HALF_WIDTH = 30, HALF_HEIGHT = 6, OFFSET = 13;
/** A label this far from everything else is clearly its own arrow's. */
const CLEARANCE = 14;
const SAMPLE_STEP = 8;

/** @type {WeakMap<Element, Spot[]>} */
const sampledPaths = new WeakMap();

/** @param {Element} shape an arrow, or the outline of a box */
function pointsOf(shape) {
  const path = /** @type {SVGGeometryElement} */ (shape);
  const points = sampledPaths.get(shape)
    ?? Array.from({ length: path.getTotalLength() / SAMPLE_STEP + 1 }, (_, index) => path.getPointAtLength(index * SAMPLE_STEP));
  sampledPaths.set(shape, points);
  return points;
}

/**
 * The middles of two labels: as near to the usual places above and below a point as the other arrows and the boxes allow.
 * @param {SVGPathElement} edge
 * @param {Spot} usual
 * @returns {Spot[]}
 */
export function labelSpots(edge, usual) {
  const svg = /** @type {SVGSVGElement} */ (edge.ownerSVGElement), boxes = all("g.node .box", svg).flatMap(pointsOf);
  const arrows = all("path.edge", svg).filter(other => !other.isSameNode(edge)).flatMap(pointsOf);
  const spots = pointsOf(edge).flatMap(({ x, y }) => [{ x, y: y - OFFSET }, { x, y: y + OFFSET }]);
  /** @type {(spot: Spot, points: Spot[], enough: number) => number} */
  const room = (spot, points, enough) => points.reduce((least, { x, y }) =>
    Math.min(least, Math.max(Math.abs(x - spot.x) - HALF_WIDTH, Math.abs(y - spot.y) - HALF_HEIGHT)), enough);
  /** @type {(wanted: Spot, taken: Spot[]) => Spot} */
  const best = (wanted, taken) => spots.map(spot => {
    const overlap = 3 * room(spot, boxes, 2) + room(spot, pointsOf(edge), 0) + 3 * room(spot, taken, 2 * HALF_HEIGHT);
    return { spot, score: room(spot, arrows, CLEARANCE) + overlap - Math.hypot(spot.x - wanted.x, spot.y - wanted.y) / 100 };
  }).reduce((one, other) => other.score > one.score ? other : one).spot;
  const first = best({ x: usual.x, y: usual.y - OFFSET }, []);
  return [first, best({ x: usual.x, y: usual.y + OFFSET }, [-HALF_WIDTH, 0, HALF_WIDTH].map(dx => ({ x: first.x + dx, y: first.y })))];
}
