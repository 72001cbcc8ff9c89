// Makes a report react. Without this script, everything is still on the page.
import { enableCharts } from "./charts.js";
import { all, one } from "./dom.js";
import { enableTables } from "./tables.js";
import { enableTheme } from "./theme.js";

/**
 * Shows only the callers and callees of the service under the pointer, or of the one that was clicked.
 * @param {HTMLElement} drawing
 */
function enableNeighbours(drawing) {
  const nodes = all("g.node", drawing), links = all("g.link", drawing);
  /** @param {string | undefined} name */
  const light = name => {
    const near = new Set([name]);
    for (const link of links) {
      const { from, to } = link.dataset, isOwn = from === name || to === name;
      if (isOwn) near.add(from).add(to);
      link.classList.toggle("dim", name !== undefined && !isOwn);
    }
    nodes.forEach(node => node.classList.toggle("dim", name !== undefined && !near.has(node.dataset.node)));
  };
  /** @type {string | undefined} */
  let kept;
  for (const node of nodes) {
    const keep = () => {
      kept = kept === node.dataset.node ? undefined : node.dataset.node;
      light(kept);
    };
    node.addEventListener("pointerenter", () => light(node.dataset.node));
    node.addEventListener("pointerleave", () => light(kept));
    node.addEventListener("click", keep);
    node.addEventListener("keydown", event => {
      if (event.key !== "Enter" && event.key !== " ") return;
      keep();
      event.preventDefault();
    });
  }
}

function unfoldOnPaper() {
  addEventListener("beforeprint", () => {
    const folded = all("details:not([open])");
    folded.forEach(details => details.toggleAttribute("open", true));
    addEventListener("afterprint", () => folded.forEach(details => details.removeAttribute("open")), { once: true });
  });
}

enableTheme();
enableTables(document);
enableCharts(document, JSON.parse(one("#data").textContent));
all(".topology svg").forEach(enableNeighbours);
unfoldOnPaper();
document.documentElement.dataset.ready = "yes";
