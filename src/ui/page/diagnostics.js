// Errors, warnings and assumed values: as a list below the text, and as marks on its lines.
import { make, one } from "../../report/media/html/assets/dom.js";
import { goToPlace, markLines } from "./editor.js";
import { button, explained, plural } from "./elements.js";
import { model, outlined, refused } from "./session.js";

/** The list has no more entries of one kind than this. */
const MAX_LISTED = 200;

/**
 * @param {Diagnostic[]} errors
 * @param {Diagnostic[]} warnings
 * @param {Diagnostic[]} assumed
 */
function showDiagnostics(errors, warnings, assumed) {
  const kinds = [
    { mark: "bad", noun: "error", found: errors },
    { mark: "warn", noun: "warning", found: warnings },
    { mark: "guess", noun: "assumed value", found: assumed },
  ].filter(({ found }) => found.length);
  const lineOf = (/** @type {Diagnostic} */ { file, line }) => !file || file === model.name ? line : null;
  // The worst mark of a line wins.
  markLines(new Map(kinds.toReversed().flatMap(({ mark, found }) => found.map(each => [lineOf(each) ?? 0, mark]))));
  const counts = kinds.map(({ mark, noun, found }) => make("span", { className: mark }, plural(found.length, noun)));
  one("#diagnostics summary").replaceChildren(...counts.length ? counts : [make("span", { className: "good" }, "No errors")]);
  one("#diagnostics ul").replaceChildren(...kinds.flatMap(({ mark, found }) => found.slice(0, MAX_LISTED).map(each => {
    const line = lineOf(each);
    const place = line ? button(`line ${line}`, () => goToPlace(line, each.column ?? 1), { className: "link" }) : each.file ?? "";
    return make("li", {}, make("span", { className: mark }, "● "), place, " ", explained(each));
  })));
}

export function enableDiagnostics() {
  outlined.listen(({ outline: { warnings, assumed } }) => showDiagnostics([], warnings, assumed.map(({ path, line, value, range, see }) =>
    ({ line, message: `\`${path}\` is assumed to be ${value} (${range})`, help: see && `see ${see}` }))));
  refused.listen(({ diagnostics }) => {
    showDiagnostics(diagnostics, [], []);
    one("#diagnostics").toggleAttribute("open", true);
  });
}
