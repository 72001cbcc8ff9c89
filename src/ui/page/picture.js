// The diagram as a file for slides and documents: all that is drawn, at the moment that the timeline shows.
import { one } from "../../report/media/html/assets/dom.js";
import { drawn } from "./elements.js";

/** What the style sheets say about the drawing. A file has these as attributes, which every SVG reader knows. */
const PAINT_PROPERTIES = ["fill", "stroke", "stroke-width", "stroke-dasharray", "stroke-linecap", "opacity"];
const TEXT_PROPERTIES = ["fill", "font-family", "font-size", "font-weight"];
/** Pixels per unit of the drawing, and the longest side of a canvas that all browsers allow. */
const PNG_SCALE = 2, MAX_PNG_SIDE = 8192;

/**
 * A copy that needs no style sheet, without what is hidden or only serves the pointer.
 * @param {Element} original
 * @returns {Element[]}
 */
function paintedCopy(original) {
  const style = getComputedStyle(original), isText = original.matches("text");
  if (style.display === "none" || style.visibility === "hidden" || original.matches(".halo, .handle, title")) return [];
  const copy = /** @type {Element} */ (original.cloneNode(isText));
  for (const name of ["style", "tabindex", "role"]) copy.removeAttribute(name);
  for (const name of isText ? TEXT_PROPERTIES : PAINT_PROPERTIES) copy.setAttribute(name, style.getPropertyValue(name));
  if (style.translate !== "none") copy.setAttribute("transform", `translate(${style.translate.replaceAll("px", "")})`);
  copy.append(...[...original.children].flatMap(paintedCopy));
  if (!isText || style.stroke === "none") return [copy];
  // The outline that keeps a label readable on arrows lies below it, because not every reader knows `paint-order`.
  const outline = /** @type {Element} */ (copy.cloneNode(true));
  for (const name of PAINT_PROPERTIES) outline.setAttribute(name, style.getPropertyValue(name));
  return [outline, copy];
}

/** @param {SVGSVGElement} svg */
export function svgFile(svg) {
  const { width, height } = svg.viewBox.baseVal, file = drawn("svg", { width, height, viewBox: `0 0 ${width} ${height}` });
  file.append(drawn("rect", { width, height, fill: getComputedStyle(one("#system")).backgroundColor }), ...[...svg.children].flatMap(paintedCopy));
  return new XMLSerializer().serializeToString(file);
}

/** @param {SVGSVGElement} svg */
export async function pngFile(svg) {
  const image = Object.assign(new Image(), { src: `data:image/svg+xml,${encodeURIComponent(svgFile(svg))}` });
  await image.decode();
  const scale = Math.min(PNG_SCALE, MAX_PNG_SIDE / Math.max(image.width, image.height));
  const canvas = new OffscreenCanvas(image.width * scale, image.height * scale);
  canvas.getContext("2d")?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas.convertToBlob();
}
