// What a user does on the page.
import { readFileSync } from "node:fs";

export const press = (page, name) => page.getByRole("button", { name, exact: true }).first().click();
export const sees = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
export const field = (page, label) => page.locator("#controls .row", { hasText: label }).first().locator("input, select");

export async function enter(page, label, value) {
  await field(page, label).fill(value);
  await field(page, label).press("Enter");
}

/** Clicks the middle of an arrow, whose box may have no height. */
export async function clickArrow(page, name) {
  const { x, y } = await page.getByRole("button", { name }).locator(".edge").evaluate(path =>
    DOMPoint.fromPoint(path.getPointAtLength(path.getTotalLength() / 2)).matrixTransform(path.getScreenCTM()).toJSON());
  await page.mouse.click(x, y);
}

export async function share(page, name) {
  await press(page, "Share");
  const [download] = await Promise.all([page.waitForEvent("download"), press(page, name)]);
  return readFileSync(await download.path(), "utf8");
}

export async function drop(page, files) {
  const dataTransfer = await page.evaluateHandle(all => {
    const transfer = new DataTransfer();
    for (const [name, text] of Object.entries(all)) transfer.items.add(new File([text], name));
    return transfer;
  }, files);
  await page.dispatchEvent("body", "drop", { dataTransfer });
}

/** Adds a box, and types its name. */
export async function addBox(page, kind, name) {
  await press(page, `+ ${kind}`);
  await page.locator(".of-name input:focus").waitFor();
  await page.keyboard.type(`${name}\n`);
  await sees(page, "#diagram .node.selected", name);
}

export async function dragArrow(page, from, to) {
  const box = name => page.locator(`#diagram .node[data-key$=".${name}"]`);
  await box(from).dragTo(box(to));
  await page.getByRole("button", { name: `from ${from} to ${to}` }).waitFor({ state: "attached" });
}

/** Waits until the model's text matches. */
export async function hasText(page, pattern) {
  while (!pattern.test(await page.inputValue("#text"))) await page.waitForTimeout(50);
}
