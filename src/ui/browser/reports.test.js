// Reports as a reader uses them: they are drawn, answer to mouse and keyboard, complain of nothing and ask no network
// for anything, in light and in dark.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { launch, stormglass } from "./support.js";

/** @import { BrowserContextOptions, Page } from "playwright-core" */

/** A shop whose back end is slow for a while; its text tries to be a page of its own. */
const SHOP = `
# </script><script>document.title = 'taken'</script> <img src=x onerror="document.title='taken'">
name: shop
run: {duration: 40s, warmup: 2s, seed: 3, replications: 2}
slo: {availability: 99.9%, latency: {p99: 1s}}
policies:
  client: [{retry: {attempts: 2, backoff: 5ms, jitter: none}}, {timeout: 40ms}]
services:
  front: {workers: 8, threading: async, endpoints: {get: [{compute: 1ms}, {call: back.get, policy: client}]}}
  back: {workers: 2, queue: {capacity: 20}, endpoints: {get: [{compute: {exponential: {mean: 5ms}}}]}}
  mail: {endpoints: {send: [{compute: 2ms}]}}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 100/s}}}
  robots: {target: front.get, arrivals: {poisson: {rate: 20/s}}}
  letters: {target: mail.send, arrivals: {poisson: {rate: 9/s}}}
faults:
  - {at: 10s, for: 5s, slow: {service: back, factor: 10}}
`;

/** Cells of two axes, one of numbers. */
const SWEEP = `
name: loads
model: shop.yaml
set: {run.duration: 4s}
vary:
  workloads.users.arrivals.poisson.rate: {from: 50/s, to: 200/s, steps: 4}
  policies.client.timeout: [20ms, 40ms]
replications: 2
`;

const browser = await launch();
const folder = mkdtempSync(join(tmpdir(), "stormglass-reports-"));
writeFileSync(join(folder, "shop.yaml"), SHOP);
writeFileSync(join(folder, "loads.yaml"), SWEEP);
after(async () => {
  await browser.close();
  rmSync(folder, { recursive: true });
});

/**
 * Lets `use` work with the report of a result. Fails if the page complains, or asks for anything but itself.
 * @param {string} result
 * @param {BrowserContextOptions} options
 * @param {(page: Page) => Promise<void>} use
 */
async function withReport(result, options, use) {
  const page = await browser.newPage({ viewport: { width: 1240, height: 900 }, ...options });
  const url = pathToFileURL(join(folder, result, "report.html")).href;
  /** @type {string[]} */
  const complaints = [];
  page.setDefaultTimeout(90_000);
  page.on("pageerror", error => complaints.push(error.stack ?? error.message));
  page.on("console", message => message.type() === "log" || complaints.push(message.text()));
  page.on("requestfailed", request => complaints.push(`could not load ${request.url()}`));
  page.on("request", request => request.url() === url || complaints.push(`asked for ${request.url()}`));
  try {
    await page.goto(url);
    assert.equal(await page.getAttribute("html", "data-ready"), "yes");
    await use(page);
    // Events that are under way arrive before the answer to a later question.
    await page.title();
    assert.deepEqual(complaints, []);
  } finally {
    await page.close();
  }
}

/** @param {string} result Its report fits a phone, also with all that is folded. */
const checkPhone = result => withReport(result, { viewport: { width: 390, height: 800 } }, async page => {
  await page.locator("details").evaluateAll(all => all.forEach(each => each.setAttribute("open", "")));
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
});

/** @param {Page} page */
const background = page => page.evaluate(() => getComputedStyle(document.body).backgroundColor);

/**
 * The name of a strip is beside it, also where the axis is below the strip.
 * @param {Page} page
 */
async function checkStrips(page) {
  const areBeside = await page.locator("figure.lane.last").evaluateAll(lanes => lanes.map(lane => {
    const [name, strip] = ["figcaption", ".plot"].map(part => lane.querySelector(part)?.getBoundingClientRect().bottom ?? NaN);
    return name <= strip + 1;
  }));
  // The timeline at the top has strips, too.
  assert.deepEqual(areBeside, [true, true, true]);
}

/**
 * A click sorts by a column, another turns it round; the keyboard does the same.
 * @param {Page} page
 */
async function checkSorting(page) {
  const heads = page.locator("#workloads th");
  const direction = () => heads.nth(1).getAttribute("aria-sort");
  const names = async () => (await page.locator("#workloads tbody tr > :first-child").allTextContents()).join(" ");
  assert.deepEqual([await direction(), await names()], ["none", "letters robots users"]);
  await heads.nth(1).locator("button").click();
  // By how much they issue, which is not the order of their letters or digits.
  assert.deepEqual([await direction(), await names()], ["descending", "users robots letters"]);
  await heads.nth(1).locator("button").click();
  assert.deepEqual([await direction(), await names()], ["ascending", "letters robots users"]);
  await heads.first().locator("button").press("Enter");
  assert.equal(await direction(), "none");
  await page.keyboard.press("Enter");
  assert.equal(await names(), "users robots letters");
}

/**
 * A chart says its values under the mouse, zooms all charts of time and out again, and hides a curve.
 * @param {Page} page
 */
async function checkCharts(page) {
  const anatomy = page.locator("#anatomy"), charts = anatomy.locator("figure[data-plot]"), plot = charts.locator(".plot").first();
  const values = async () => (await anatomy.locator(".key b").allTextContents()).filter(Boolean).length;
  const { width, height } = await plot.boundingBox() ?? assert.fail("the chart is hidden");
  /** @param {number} right The pixels from the middle of the chart. */
  const hover = right => plot.hover({ position: { x: width / 2 + right, y: height / 2 } });
  assert.equal(await values(), 0);
  await hover(10);
  // All charts of time, strips too, show the moment.
  const count = await charts.count();
  assert.ok(count > 3);
  assert.equal(await anatomy.locator(".cross:not([hidden])").count(), count);
  assert.ok(await values() >= count);

  const ticks = () => anatomy.locator(".x").allTextContents(), whole = await ticks();
  await hover(-100);
  await page.mouse.down();
  await hover(100);
  await page.mouse.up();
  assert.notDeepEqual(await ticks(), whole);
  await anatomy.locator("button.reset:not([hidden])").first().click();
  assert.deepEqual(await ticks(), whole);

  for (const display of ["none", "inline"]) {
    await charts.locator(".key").first().click();
    assert.equal(await anatomy.locator('path[data-c="0"]').first().evaluate(path => getComputedStyle(path).display), display);
  }
}

test("report: a run is drawn, and answers to mouse and keyboard", { timeout: 300_000 }, async () => {
  const title = `<b>Week 12</b> "&" </title><script>document.title = 'taken'</script>`;
  stormglass(folder, "run", "shop.yaml", "--out", "run");
  stormglass(folder, "report", "run", "--title", title);
  let light = "";
  await withReport("run", { colorScheme: "light" }, async page => {
    assert.equal(await page.title(), title);
    assert.equal(await page.textContent("h1"), title);
    assert.equal(await page.locator("b script, pre img, pre script").count(), 0);
    const model = await page.locator("pre.file span").allTextContents();
    assert.match(model.join("\n"), /onerror="document\.title='taken'"/);
    assert.match(await page.textContent(".verdict") ?? "", /misses .*SLOs/);
    await checkStrips(page);
    await checkSorting(page);
    await checkCharts(page);
    light = await background(page);
    await page.click("#theme");
    assert.notEqual(await background(page), light);
  });
  await withReport("run", { colorScheme: "dark", viewport: { width: 800, height: 900 } }, async page => {
    assert.notEqual(await background(page), light);
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  });
  await checkPhone("run");
});

const SHORT = "--set run.duration=4s --set faults=[]";

/** The command of each kind of result, and the least number of rows in its tables. */
const RESULTS = [
  { rows: 8, command: "sweep loads.yaml" },
  { rows: 8, command: `compare shop.yaml ${SHORT}`, more: ["--with", "</script><script>taken()</script>: policies.client.timeout=20ms"] },
  { rows: 3, command: `capacity shop.yaml --workload users --points 3 --replications 2 --max-replications 2 ${SHORT}` },
  { rows: 2, command: "stability shop.yaml --workload users --load 50/s,100/s --replications 1 --within 50% --set run.duration=20s" },
];

for (const { rows, command, more = [] } of RESULTS) {
  const [kind, ...args] = command.split(" ");
  test(`report: that of \`${kind}\` has its tables and no errors`, { timeout: 300_000 }, async () => {
    stormglass(folder, kind, ...args, ...more, "--out", kind);
    stormglass(folder, "report", kind);
    for (const colorScheme of /** @type {const} */ (["light", "dark"])) {
      await withReport(kind, { colorScheme }, async page => {
        const found = await page.locator("table.sorts tbody tr").count();
        assert.ok(found >= rows, `${found} rows`);
        assert.notEqual(await page.title(), "taken");
      });
    }
    await checkPhone(kind);
  });
}
