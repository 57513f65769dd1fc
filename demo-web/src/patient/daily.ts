import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { tell } from "../saved/told.js";
import type { App } from "./app.js";
import { keptWords } from "./words/kept/index.js";

/** Only some browsers have it, and only for pages that a person installed. */
interface PeriodicSync {
  register(tag: string, options: { minInterval: number }): Promise<void>;
}

/** Has the browser check the kept packs once a day, also while the page is closed; whether it does. */
export async function checkDaily(app: App): Promise<boolean> {
  const { nodes, language } = app;
  const text = keptWords(app);
  const registration = await navigator.serviceWorker?.getRegistration().catch(() => undefined);
  const sync = (registration as { periodicSync?: PeriodicSync } | undefined)?.periodicSync;
  if (!sync) return false;
  // Refused where the page is not installed.
  const isTaken = await sync.register("kept", { minInterval: DAY_MS }).then(
    () => true,
    () => false,
  );
  if (isTaken)
    await tell({
      nodes,
      language,
      title: text.cabinetTitle,
      warning: text.dailyWarning,
      safetyChange: text.dailySafetyChange,
    });
  return isTaken;
}

/** Says whether saved packs are checked while the page is closed, and if so offers notifications. */
export function dailyView(app: App): HTMLElement {
  const text = keptWords(app);
  const view = element("div", { role: "status", id: "daily" }, element("p", { class: "hint" }, text.dailyOff));
  const ask = button(text.dailyNotify, "plain", () => void Notification.requestPermission().then(show), "notify");
  const show = () => {
    const { permission } = Notification;
    view.replaceChildren(
      element("p", { class: "hint" }, text.dailyOn, permission === "granted" && ` ${text.dailyNotified}`),
      permission === "default" ? ask : "",
    );
  };
  void checkDaily(app).then((isTaken) => isTaken && show());
  return view;
}

const DAY_MS = 86_400_000;
