// A hint of the engine names a flag or a command as code. The page shows the control that does the same: each control
// lists in `data-stands-for` what it stands for.
import { all, make } from "../../report/media/html/assets/dom.js";

/** @param {HTMLElement} control */
const hintsOf = control => control.dataset.standsFor?.split(", ") ?? [];

/**
 * What the page shows for a piece of code in a sentence.
 * @param {string} code such as `--growth 5%/month`, or the name of a service
 * @returns {(Node | string)[]}
 */
export function codeOrControl(code) {
  // Of two controls for the same flag, the one on the open tab is meant.
  for (const control of [...all(".search:not([hidden]) [data-stands-for]"), ...all("[data-stands-for]")]) {
    const hint = hintsOf(control).find(own => code === own || own.includes("--") && code.startsWith(own) && " .=".includes(code[own.length]));
    if (!hint) continue;
    const value = code.slice(hint.length + 1).split("=").at(-1);
    const link = make("button", { type: "button", className: "link", onclick: () => goToControl(control) }, control.dataset.name ?? control.textContent);
    return value && value !== "…" ? [link, ` (${value})`] : [link];
  }
  const isFlag = code.split(" ").some(word => word.startsWith("--"));
  return [make("code", isFlag ? { className: "flag", title: "on the command line" } : {}, code)];
}

/** @param {HTMLElement} control */
function goToControl(control) {
  if (control.ariaPressed === "false") control.click();
  else (all("input, select", control)[0] ?? control).focus();
}
