// The verdict, the difference from the setting before, the charts, and why requests failed.
import { enableCharts, readAt, zoom } from "../../report/html/assets/charts.js";
import { all, make, one } from "../../report/html/assets/dom.js";
import { enableTables } from "../../report/html/assets/tables.js";
import { explained, parsed, plural } from "./elements.js";
import { linkAdvice } from "./parts.js";
import { compared, compareWithOpened, runFailed, runMore, stopRuns, viewed, working } from "./runs.js";
import { changed, model, opened, refused } from "./session.js";
import { scrubbed } from "./timeline.js";

/** @type {import("../../report/html/assets/charts.js").Plot[]} */
let shownPlots = [];
/** @type {import("./runs.js").Setting | undefined} */
let shownSetting;

/** @param {{view: View, setting: import("./runs.js").Setting}} run */
function showView({ view, setting }) {
  const [old] = shownPlots, focused = shownPlots.findIndex(plot => plot.figure.contains(document.activeElement));
  const unfolded = all("#result details").map(details => details.hasAttribute("open"));
  const verdict = parsed(view.verdict);
  one("#verdict").replaceChildren(...all(":scope > .verdict", verdict).slice(0, 1));
  one("#figures").replaceChildren(...verdict.children);
  one("#charts").replaceChildren(...all("figure", parsed(view.charts)));
  one("#why").replaceChildren(...view.why ? parsed(view.why).children : [make("p", { className: "soft" }, "No request failed.")]);
  enableTables(one("#why"));
  linkAdvice(one("#why"));
  shownPlots = enableCharts(one("#charts"), view.plots);
  // More replications, or another setting, leave the reader where they were.
  if (old && old.x !== old.spec.x && old.spec.x.hi === shownPlots[0]?.spec.x.hi) zoom(shownPlots[0], old.x);
  shownPlots[focused]?.figure.focus({ preventScroll: true });
  if (setting === shownSetting) all("#result details").forEach((details, at) => details.toggleAttribute("open", Boolean(unfolded[at])));
  else announceDifference(setting);
  shownSetting = setting;
  one("#ran").textContent = plural(view.replications, "replication");
  one("#ran").title = `fingerprint ${view.fingerprint}`;
  Object.assign(one("#result").dataset, { fingerprint: view.fingerprint, replications: view.replications });
  one("#trouble").replaceChildren();
  setStale(setting.text !== model.text);
}

/** @param {import("./runs.js").Setting} setting */
function announceDifference({ before, changes }) {
  one("#difference").hidden = !before;
  one("#changes").textContent = changes.join(" · ");
  one("#against").hidden = model.steps.length < 2;
  showJudgement("", "Not judged yet", make("p", { className: "soft" }, "After one run of each, a difference may be chance."));
}

/**
 * @param {string} classes
 * @param {string} headline
 * @param {Element[]} lines
 */
function showJudgement(classes, headline, ...lines) {
  one("#difference").className = classes || "verdict";
  one("#judgement strong").textContent = headline;
  one("#judgement div").replaceChildren(...lines);
}

/** @param {{report: string, replications: number} | {error: Failure}} comparison */
function showComparison(comparison) {
  if ("error" in comparison) {
    showJudgement("", "Cannot be compared", ...comparison.error.diagnostics.map(reason => make("p", {}, explained(reason))));
    return;
  }
  const head = one("header.top", parsed(comparison.report)), verdict = one(".verdict", head);
  const method = make("p", { className: "about" }, `${comparison.replications} pairs of runs on the same random numbers`);
  const headline = one("strong", verdict).textContent.replace(/^now/, "Now");
  showJudgement(verdict.className, headline, ...all(":scope > :is(ul, details)", verdict), ...all(".note", head), method);
}

/** @param {Failure} failure */
function showTrouble({ kind, diagnostics: [first] }) {
  const headline = { model: "The model has a mistake", too_large: "This model is too large for a page" }[kind];
  const place = first.line ? ` in line ${first.line}` : "";
  const old = shownSetting ? [make("p", { className: "about" }, "What is shown below is of an earlier text.")] : [];
  const words = [make("strong", {}, headline ? headline + place : "The model cannot be run"), make("p", {}, explained(first)), ...old];
  one("#trouble").replaceChildren(make("div", { className: "verdict warn" }, ...words));
  one("#more").hidden = true;
  setStale(true);
}

/** @param {{replications: number, fraction: number} | null} work */
function showWork(work) {
  const bar = /** @type {HTMLProgressElement} */ (one("#working"));
  bar.hidden = !work;
  bar.value = work?.fraction ?? 0;
  const more = one("#more");
  more.hidden = !work && one("#trouble").hasChildNodes();
  more.textContent = work ? "Stop" : shownSetting?.text === model.text ? "Run more" : "Run";
  more.onclick = work ? stopRuns : runMore;
}

/** @param {boolean} isStale whether the results are of another text */
function setStale(isStale) {
  one("#workspace").classList.toggle("stale", isStale);
}

function clearResults() {
  all("#verdict, #figures, #charts, #why, #ran, #trouble").forEach(part => part.replaceChildren());
  one("#difference").hidden = true;
  delete one("#result").dataset.fingerprint;
  shownPlots = [];
  shownSetting = undefined;
}

export function enableResults() {
  opened.listen(clearResults);
  changed.listen(() => setStale(true));
  viewed.listen(showView);
  compared.listen(showComparison);
  refused.listen(failure => {
    stopRuns();
    showTrouble(failure);
  });
  runFailed.listen(showTrouble);
  working.listen(showWork);
  scrubbed.listen(seconds => shownPlots[0] && readAt(shownPlots[0], seconds));
  const against = /** @type {HTMLSelectElement} */ (one("#against"));
  against.onchange = () => compareWithOpened(against.value === "opened");
}
