// Measures the time to the first picture of `checkout`, and from a step of the slider to the new chart.
import { answered, change, launch, shipped, TRANSPORTS, withPage } from "./support.js";

const STEPS = 10;

/** In the page: the milliseconds from the next input to the frame that has its chart. */
function untilChart() {
  window.measured = new Promise(resolve => document.querySelector("#load").addEventListener("input", ({ timeStamp }) => {
    const drawn = () => requestAnimationFrame(() => setTimeout(() => resolve(performance.now() - timeStamp)));
    new MutationObserver(drawn).observe(document.querySelector("#charts"), { childList: true });
  }, { once: true }));
}

const browser = await launch();
for (const transport of TRANSPORTS) {
  await withPage(browser, { transport, text: shipped("checkout.yaml") }, async page => {
    await page.waitForFunction(() => document.querySelector("#charts figure"));
    const first = await page.evaluate(() => performance.now()), times = [];
    // From 0.75 to 1.25 times the model's load.
    await change(page, () => page.fill("#load", "13"));
    for (let step = 0; step < STEPS; step++) {
      // The step comes while replications are being added, as it does for a user.
      await page.waitForTimeout(500);
      await page.evaluate(untilChart);
      await page.press("#load", "ArrowRight");
      times.push(await page.evaluate(() => window.measured));
      await answered(page);
    }
    const [median, longest] = [STEPS / 2, STEPS - 1].map(at => times.toSorted((a, b) => a - b)[at].toFixed(0));
    console.log(`${transport}: first picture ${first.toFixed(0)} ms; slider to chart ${median} ms (median of ${STEPS}), at most ${longest} ms`);
  });
}
await browser.close();
