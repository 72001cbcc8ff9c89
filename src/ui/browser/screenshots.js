// Takes the screenshots of the documentation for `docs/img/make`: node screenshots.js REPORT.html FOLDER
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { change, launch, withPage } from "./support.js";

const [report, pictures] = process.argv.slice(2);
const browser = await launch();
await withPage(browser, { transport: "server" }, async (page, { folder }) => {
  /** @param {string | RegExp} name */
  const button = name => page.getByRole("button", { name, exact: true }).first();

  /** @type {(file: string, height: number, picture: string) => Promise<void>} */
  const capture = async (file, height, picture) => {
    await page.setViewportSize({ width: 1280, height });
    await page.goto(pathToFileURL(file).href);
    await page.screenshot({ path: join(pictures, picture) });
  };

  page.setDefaultTimeout(300_000);
  await button(/^checkout/).click();
  await button("Apply").waitFor();
  await page.mouse.move(700, 20); // where nothing reacts to hovering
  await page.screenshot({ path: join(pictures, "ui.png") });

  await change(page, () => button("Apply").click());
  await page.locator("#judgement strong", { hasText: /^Better/ }).waitFor();
  await button("Share").click();
  const [download] = await Promise.all([page.waitForEvent("download"), button(/before.after/).click()]);
  const beforeAfter = join(folder, "before-after.html");
  await download.saveAs(beforeAfter);

  await button(/^(Examples|All models)/).click();
  await button(/^orders/).click();
  await button("retries").click();
  await page.locator("#compare .verdict").first().waitFor();
  await page.screenshot({ path: join(pictures, "decision.png") });

  await capture(beforeAfter, 640, "before_after.png");
  await capture(report, 1130, "report.png");
}).finally(() => browser.close());
