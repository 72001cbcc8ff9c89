// Light and dark: as the system prefers, until the button is pressed.
import { one } from "./dom.js";

export function enableTheme() {
  const { dataset } = document.documentElement;
  const prefers = matchMedia("(prefers-color-scheme: dark)");
  /** @param {boolean} isDark */
  const paint = isDark => { dataset.theme = isDark ? "dark" : "light"; };
  paint(prefers.matches);
  prefers.addEventListener("change", event => paint(event.matches));
  one("#theme").addEventListener("click", () => paint(dataset.theme !== "dark"));
}
