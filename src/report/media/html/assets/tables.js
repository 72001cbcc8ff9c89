// Sorts and filters tables, and copies commands.
import { all, make, one } from "./dom.js";

/** @param {ParentNode} root */
export function enableTables(root) {
  for (const table of /** @type {HTMLTableElement[]} */ (all("table.sorts", root))) {
    for (const head of /** @type {HTMLTableCellElement[]} */ (all("thead th[aria-sort]", table))) {
      one("button", head).addEventListener("click", () => sortRows(table, head));
    }
  }
  for (const input of /** @type {HTMLInputElement[]} */ (all("input[data-filter]", root))) {
    input.addEventListener("input", () => {
      const words = input.value.toLowerCase().split(/\s+/);
      for (const row of all(`[id="${input.dataset.filter}"] tbody tr`, root)) {
        const text = row.textContent.toLowerCase();
        row.hidden = !words.every(word => text.includes(word));
      }
    });
  }
  for (const button of all("button.copy", root)) {
    button.addEventListener("click", async () => {
      const text = button.dataset.text ?? "";
      try {
        await navigator.clipboard.writeText(text);
        button.textContent = "copied";
      } catch {
        button.replaceWith(make("code", {}, text));
      }
    });
  }
}

/**
 * @param {HTMLTableElement} table
 * @param {HTMLTableCellElement} head
 */
function sortRows(table, head) {
  const body = table.tBodies[0], isNumber = head.classList.contains("n");
  const isDown = head.ariaSort === "none" ? isNumber : head.ariaSort === "ascending";
  all("thead th[aria-sort]", table).forEach(other => other.setAttribute("aria-sort", "none"));
  head.setAttribute("aria-sort", isDown ? "descending" : "ascending");
  const rows = [...body.rows].map(row => {
    const cell = row.cells[head.cellIndex];
    return { row, value: isNumber ? cell.dataset.v : cell.textContent };
  });
  const names = new Intl.Collator("en", { numeric: true });
  // What was not measured comes last, whichever way.
  rows.sort(({ value: a }, { value: b }) => a === undefined || b === undefined
    ? Number(a === undefined) - Number(b === undefined)
    : (isNumber ? +a - +b : names.compare(a, b)) * (isDown ? -1 : 1));
  body.append(...rows.map(({ row }) => row));
}
