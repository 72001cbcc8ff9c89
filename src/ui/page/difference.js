// What has changed since the setting before, and whether that makes a difference.
import { all, make, one } from "../../report/media/html/assets/dom.js";
import { explained, fold, listOf, parsed, plural, prose } from "./elements.js";
import { compared, compareWithOpened, viewed } from "./runs.js";
import { model, opened } from "./session.js";
import { variantName } from "./subject.js";

/** The other differences are folded, so that the charts stay in their place. */
const SHOWN_DIFFERENCES = 2;

/**
 * @param {string} className
 * @param {string} headline
 * @param {Element[]} lines
 */
function showJudgement(className, headline, ...lines) {
  one("#difference").className = className;
  one("#judgement strong").textContent = headline;
  one("#judgement div").replaceChildren(...lines);
}

/** @param {import("./runs.js").Setting} setting */
function showChanges({ before, changes, selected }) {
  one("#difference").hidden = !before;
  one("#changes").replaceChildren(...prose(changes.join(" · ")));
  one("#changes").title = one("#changes").textContent;
  const caveats = model.steps.slice(-1).flatMap(step => step.caveats ?? []);
  one("#caveats").replaceChildren(...caveats.length ? [fold(plural(caveats.length, "trade-off"), listOf(caveats))] : []);
  one("#against").hidden = model.steps.length < 2 || Boolean(variantName(selected));
  showJudgement("verdict", "Not judged yet", make("p", { className: "soft" }, "After one run of each, a difference may be chance."));
}

/** @param {{report: string, replications: number} | {error: Failure}} comparison */
function showComparison(comparison) {
  if ("error" in comparison) {
    showJudgement("verdict", "Cannot be compared", ...comparison.error.diagnostics.map(reason => make("p", {}, explained(reason))));
    return;
  }
  const head = one("header.top", parsed(comparison.report)), verdict = one(".verdict", head), lines = all("li", verdict).filter(line => !/\.yaml$|^[\w.-]+=/.test(line.textContent));
  const folded = make("details", { open: Boolean(document.querySelector("#judgement details[open]")) },
    make("summary", {}, `${comparison.replications} pairs of runs on the same random numbers`),
    make("ul", {}, ...lines.slice(SHOWN_DIFFERENCES)), ...all(".note:not(.bad)", head));
  showJudgement(verdict.className, one("strong", verdict).textContent, make("ul", {}, ...lines.slice(0, SHOWN_DIFFERENCES)), folded, ...all(".note", head));
}

export function enableDifference() {
  opened.listen(() => { one("#difference").hidden = true; });
  viewed.listen(({ view, setting }) => view.replications === 1 && showChanges(setting));
  compared.listen(showComparison);
  const against = /** @type {HTMLSelectElement} */ (one("#against"));
  against.onchange = () => compareWithOpened(against.value === "opened");
}
