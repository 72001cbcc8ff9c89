// Tasks of a new user, from the gallery, on a small screen, and without typing YAML.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { addBox, dragArrow, enter, field, press, sees, share } from "./hands.js";
import { answered, change, launch, ROOT, withPage } from "./support.js";

const viewport = { width: 1280, height: 720 };
const browser = await launch();
after(() => browser.close());

const walk = (name, use) => test(`walk: ${name}`, { timeout: 600_000 }, () => withPage(browser, { transport: "server", viewport }, (page, more) => {
  page.setDefaultTimeout(300_000);
  return use(page, more);
}));

async function isOnFirstScreen(page, selector) {
  const { top, bottom } = await page.evaluate(own => document.querySelector(own).getBoundingClientRect().toJSON(), selector);
  assert.ok(top > 0 && bottom + await page.evaluate(() => scrollY) <= viewport.height, `${selector} ends at ${bottom}`);
}

/** A flag is shown only as code that is marked as one for the command line. */
const namesNoFlag = async page => assert.doesNotMatch(await page.evaluate(() => {
  const copy = /** @type {Element} */ (document.body.cloneNode(true));
  copy.querySelectorAll("code.flag").forEach(flag => flag.remove());
  return [...copy.querySelectorAll("#stage, #notice")].map(part => part.textContent).join(" ");
}), /.{0,60}[\s(`]--[a-z].{0,60}/);

walk("`checkout` says why it fails, and the second click fixes it", async page => {
  await press(page, /^checkout/);
  await sees(page, "#cause", /payment is 8× slower.*payment .*all of its workers/);
  await sees(page, "#diagram .blamed", "payment");
  await sees(page, "#cures", /Scale payment from 8 to 12 workers.*meets all SLOs/);
  await press(page, "Apply");
  await sees(page, "#judgement strong", /^Better: /);
  await sees(page, "#verdict", "meets all 3 SLOs");
  await isOnFirstScreen(page, "#charts .plot");
  await press(page, "Nodes");
  await sees(page, "#machines button", /a-1.*gateway.*shipping/);
});

walk("a gateway, two services and a database are drawn, and have the capacity of the database", async page => {
  await press(page, "New");
  await answered(page);
  await change(page, () => enter(page, "name", "gateway"));
  await addBox(page, "Service", "orders");
  await addBox(page, "Service", "stock");
  await addBox(page, "Database", "db");
  await change(page, () => enter(page, "time per request", "20 ms"));
  for (const [from, to] of [["gateway", "orders"], ["gateway", "stock"], ["orders", "db"], ["stock", "db"]]) await dragArrow(page, from, to);
  await press(page, "Capacity");
  await sees(page, "#cause", "db is the bottleneck");
  // Four workers, and two queries of 20 ms for each request, serve at most 100/s.
  const capacity = Number((await page.textContent("#cause")).match(/([\d.]+)\/s/)[1]);
  assert.ok(capacity > 80 && capacity < 100, String(capacity));
  await namesNoFlag(page);
  await press(page, "Review");
  await sees(page, "#review", "Download this report");
  await page.locator("#review .output button.link", { hasText: "growth" }).first().waitFor({ state: "attached" });
  await namesNoFlag(page);
});

walk("a cache is drawn in front of a database, seen, changed and taken away", async page => {
  await press(page, /^Three tiers/);
  await answered(page);
  const original = await page.inputValue("#text");
  await press(page, "service db");
  await change(page, () => press(page, "+ Cache"));
  await sees(page, '#diagram .node[data-key="services.app"] .cache', "cache 80%");
  assert.match(await page.inputValue("#text"), /- cache:\n +hit_ratio: 80%\n +miss:\n +- call: db.query\n/);
  await sees(page, "#judgement strong", /^Better: p\d+ falls/);
  await change(page, () => enter(page, "hit ratio", "50"));
  await sees(page, "#diagram .cache", "cache 50%");
  await change(page, () => field(page, "cache for db").click());
  assert.equal(await page.inputValue("#text"), original);
  assert.equal(await page.locator("#diagram .cache").count(), 0);
});

walk("the shop is imported, slowed, fixed, saved, and sent as a diff and a report", async (page, { folder }) => {
  const [traces, compose] = ["traces/calm.json.gz", "app/docker-compose.yml"].map(name => join(ROOT, "benches/prediction/shop", name));
  await sees(page, "#gallery", "Draw your own");
  await page.setInputFiles("#chooser", [traces, compose]);
  await sees(page, "#ran", "16 runs");
  // 2.5 % of the calls of the catalogue fail, and a checkout has no retry.
  await sees(page, "#diagnosis", /catalog.* returns errors.* of POST_checkout that fail/s);
  await sees(page, "#moment", /0\.\d+ % fail/);
  await namesNoFlag(page);
  await press(page, "Close this message");
  // The fix may be a change of code, which no Compose file can hold. This setting gives the diff an edit.
  await press(page, "service catalog");
  await change(page, () => enter(page, "workers", "3"));
  await press(page, "service postgres");
  await change(page, () => press(page, "Slow down"));
  await sees(page, "#cause", /postgres is .* slower/);
  await change(page, () => press(page, "Apply"));
  await sees(page, "#judgement strong", /^Better/);
  await page.keyboard.press("Control+s");
  await page.keyboard.type("shop\n");
  await sees(page, "#save", "Saved");
  assert.equal(readFileSync(join(folder, "shop.yaml"), "utf8"), await page.inputValue("#text"));
  await page.reload();
  // The report has as many replications as the page has run by then.
  await sees(page, "#ran", "16 runs");
  copyFileSync(compose, join(folder, "docker-compose.yml"));
  execFileSync("git", ["apply", "--unidiff-zero"], { cwd: folder, input: await share(page, /the diff/) });
  assert.notEqual(readFileSync(join(folder, "docker-compose.yml"), "utf8"), readFileSync(compose, "utf8"));
  assert.match(await share(page, /the before.after report/), /<strong>Better: .*not enough with.*files.patch.*Before: .*postgres.* slower/s);
});

walk("the first screen of `train_ticket` names its cycle", async page => {
  await press(page, /^train_ticket/);
  // Both travel services are in a cycle with the seats. Which is named depends on the replications that there is time for.
  await sees(page, "#cause", /deadlock.*ts-seat-service.*ts-travel2?-service/i);
  await page.getByRole("button", { name: /call from ts-seat-service to ts-travel2?-service/ }).first().waitFor({ state: "attached" });
  assert.ok(await page.locator("#diagram .node").count() <= 5);
  await isOnFirstScreen(page, "#cause");
  await press(page, /more boxes/);
  await sees(page, "#diagram .node", "ts-food-service");
});
