// How long a page takes from the press of the button to the verdict, and whether anything stalled it meanwhile.

import { type, verdict, visit } from "./person.js";

/** Begins to note long tasks since the page was loaded, also those before this call, and when a code was sent and answered. */
function watch() {
  window.longTasks = [];
  window.observer = new PerformanceObserver((list) => window.longTasks.push(...list.getEntries()));
  window.observer.observe({ type: "longtask", buffered: true });
  document.addEventListener("submit", () => (window.pressedAt = performance.now()), { capture: true });
  document.addEventListener("answered", () => (window.answeredAt = performance.now()), { capture: true });
}

/** What was noted, when the page has drawn its answer and come to rest. */
async function noted() {
  await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(resolve, 200))));
  const { loadEventEnd } = performance.getEntriesByType("navigation")[0];
  const longTasks = [...window.longTasks, ...window.observer.takeRecords()].filter(({ startTime }) => startTime >= loadEventEnd);
  return { ms: window.answeredAt - window.pressedAt, longTasks: longTasks.map(({ duration }) => duration) };
}

/** From the press of the button below a typed code to the verdict on the page, in ms; and long tasks since it was loaded. */
export async function once({ browser, node }, meanwhile) {
  const { scan } = node.demo.outcomes.ok;
  const page = await visit(browser, node.url);
  await page.waitForLoadState("networkidle");
  await page.evaluate(watch);
  await type(page, scan);
  await verdict(page);
  if (meanwhile) await page.evaluate(meanwhile);
  const measured = await page.evaluate(noted);
  await page.context().close();
  return measured;
}
