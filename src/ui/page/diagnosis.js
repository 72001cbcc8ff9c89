// The cause of the worst trouble, at the box that has it; while the capacity is shown, its bottleneck.
import { all, make, one } from "../../report/media/html/assets/dom.js";
import { prose, rebuild } from "./elements.js";
import { keyOfNode } from "./parts.js";
import { viewed } from "./runs.js";
import { opened } from "./session.js";
import { redrawn } from "./zoom.js";

/** @typedef {{key?: string, cause: string, effect: string, rows?: string[][], tone: string}} Remark */

/** @type {{run?: Remark, search?: Remark}} */
let remarks = {};

/** @param {string[][]} rows the headings, and then the figures before and during an incident */
function tableOf(rows) {
  const isShown = (/** @type {string} */ _, /** @type {number} */ column) => column === 0 || rows[0][column] !== "";
  return rows.map((row, number) => make("tr", {}, ...row.filter(isShown).map(cell => make(number ? "td" : "th", {}, cell))));
}

function showRemark() {
  const remark = one("#result").hidden ? remarks.search : remarks.run, callout = one("#diagnosis");
  callout.hidden = !remark;
  callout.className = remark?.tone ?? "";
  rebuild(one("#cause"), remark, () => remark ? [make("b", {}, ...prose(remark.cause)), " ", ...prose(remark.effect.replace(" %", "\u00a0%"))] : []);
  rebuild(one("#incident"), remark, () => tableOf(remark?.rows ?? []));
  const [box] = all("#diagram g.node").filter(group => group.classList.toggle("blamed", group.dataset.key === remark?.key));
  const own = box?.querySelector(".box")?.getBoundingClientRect(), { left, top, right } = callout.getBoundingClientRect();
  const isInSight = Boolean(own && own.right > left && own.right < right && own.bottom < top && own.top > one("#diagram").getBoundingClientRect().top);
  callout.classList.toggle("pointing", isInSight);
  if (own) callout.style.cssText = `--left: ${own.right - left}px; --height: ${top - own.bottom + 6}px`;
}

/** @param {Remark | undefined} remark about the tab that is now shown */
export function remarkOnSearch(remark) {
  remarks.search = remark;
  showRemark();
}

export function enableDiagnosis() {
  opened.listen(() => {
    remarks = {};
    showRemark();
  });
  viewed.listen(({ view: { diagnosis, needs_cure }, setting: { outline } }) => {
    const box = diagnosis && outline.nodes[diagnosis.path[0]];
    const { cause = "An SLO is missed; the root cause is not known.", effect = "", rows = [] } = diagnosis ?? {};
    remarks.run = needs_cure ? { key: box ? keyOfNode(box) : undefined, cause, effect, rows, tone: "bad" }
      : diagnosis ? { cause: "No SLO is missed.", effect: `Still: ${cause} ${effect}`, rows, tone: "good" } : undefined;
    showRemark();
  });
  redrawn.listen(showRemark);
  new ResizeObserver(() => requestAnimationFrame(showRemark)).observe(one("#system"));
  one("#diagram").addEventListener("scroll", showRemark, true);
}
