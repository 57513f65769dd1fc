import type { App } from "./app.js";
import { checkDaily } from "./daily.js";
import { renewAll } from "./kept.js";
import { refreshLeaflets } from "./leaflet/refresh.js";
import { namesOf } from "./medicine.js";
import type { Pack } from "./packs.js";

/** Checks the kept packs by itself: now, while the page stays open, when somebody comes back to it and when its connection does. */
export function watch(app: App): void {
  const run = () => refresh(app);
  document.addEventListener("visibilitychange", () => {
    // The service worker may have asked meanwhile, and what was known has aged.
    if (!document.hidden) tell(app);
    void run();
  });
  addEventListener("online", () => void run());
  app.news.addEventListener("saved", () => refreshLeaflets(app));
  setInterval(() => void run(), INTERVAL_MS);
  void run();
  void checkDaily(app);
}

/** Checks the saved packs that are due, or joins the check that is running. It never rejects. */
export async function refresh(app: App): Promise<void> {
  if (document.hidden || !navigator.onLine) return;
  running ??= renewAndTell(app)
    .catch(() => undefined)
    .finally(() => (running = null));
  await running;
}

let running: Promise<void> | null = null;

async function renewAndTell(app: App): Promise<void> {
  if (await renewAll(app.packs, app.check.quietly)) tell(app);
  if (await learnNames(app)) tell(app);
  refreshLeaflets(app);
}

/** Whoever keeps a pack at once may leave before its name is known; whether one is known now. */
async function learnNames(app: App): Promise<boolean> {
  let isLearnt = false;
  for (const { id, product } of (await app.packs.kept()).filter(({ names }) => !names)) {
    const named = product && (await namesOf(app, product));
    if (named) isLearnt = await app.packs.renew(id, named as Partial<Pack>);
  }
  return isLearnt;
}

function tell({ news }: App): void {
  news.dispatchEvent(new Event("renewed"));
}

/** Time between checks while the page stays open on another screen than the list. */
const INTERVAL_MS = 3_600_000;
