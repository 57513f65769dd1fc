// What waits for somebody, by what their role lets them see.

import { daysTo } from "../shared/hospital/days.js";
import { areNew } from "./alert.js";
import type { About, App, ScreenName } from "./app.js";
import { healthOf, isUnsaved } from "./health.js";
import { counted, type Holding, ownHoldings } from "./holdings.js";
import { isLow, levels } from "./house.js";
import { waiting } from "./outbox.js";
import { isOf, recalls } from "./recall.js";
import { coming, unsent } from "./trade.js";
import type { ConsoleWords } from "./words/en.js";

/** Something to do, and where. */
export interface Todo {
  label: keyof ConsoleWords;
  count: number;
  severity: "bad" | "warn" | "note";
  screen: ScreenName;
  about?: About;
}

type Check = Omit<Todo, "count"> & {
  /** How many there are; `own` is the stock, which several ask for. */
  find: (app: App, own: Promise<Holding[]>) => Promise<number>;
};

/** What there is to do, the worst first. `isIncomplete` is true if a check failed, so that something may be missing. */
export async function todos(app: App): Promise<{ found: Todo[]; isIncomplete: boolean }> {
  const own = app.opens("stock") ? ownHoldings(app.node) : Promise.resolve([]);
  const results = await Promise.allSettled(CHECKS.filter(({ screen, needs = screen }) => app.opens(screen) && app.opens(needs)).map(async ({ find, ...todo }) =>
    ({ ...todo, count: await find(app, own) })));
  const found = results.flatMap((result) => (result.status === "fulfilled" && result.value.count > 0 ? [result.value] : []));
  return { found, isIncomplete: results.some(({ status }) => status === "rejected") };
}

const CHECKS: (Check & { needs?: ScreenName })[] = [
  {
    label: "todoRecalled",
    severity: "bad",
    screen: "recalls",
    needs: "stock",
    find: async ({ node }, own) => {
      const [all, holdings] = await Promise.all([recalls(node), own]);
      return counted(holdings.filter((holding) => all.some((recalled) => isOf(recalled, holding))), "held");
    },
  },
  { label: "todoAlerts", severity: "bad", screen: "alerts", find: async ({ node }) => ((await areNew(node)) ? 1 : 0) },
  {
    label: "todoOver",
    severity: "warn",
    screen: "stock",
    find: async (_, own) => counted((await own).filter(({ expiry }) => daysTo(expiry ?? "") < 0), "held"),
    about: { view: "over" },
  },
  {
    label: "todoSoon",
    severity: "note",
    screen: "stock",
    find: async (_, own) => counted((await own).filter(({ expiry }) => isSoon(expiry)), "held"),
    about: { view: "soon" },
  },
  { label: "todoDeliveries", severity: "note", screen: "goods-in", needs: "orders", find: async ({ node }) => (await coming(node)).length },
  { label: "todoOrders", severity: "warn", screen: "orders", needs: "order-send", find: async ({ node }) => (await unsent(node)).length },
  { label: "todoLevels", severity: "warn", screen: "levels", find: async ({ node }) => (await levels(node)).filter(isLow).length },
  { label: "todoNetwork", severity: "warn", screen: "node", about: { view: "network" }, find: async ({ node }) => (await healthOf(node)).network.findings.length },
  {
    label: "todoBackup",
    severity: "warn",
    screen: "node",
    find: async ({ node }) => {
      const health = await healthOf(node);
      return isUnsaved(health) ? health.days_without_backup : 0;
    },
  },
  {
    label: "todoWaiting",
    severity: "note",
    screen: "waiting",
    find: async ({ node }) => (await waiting(node)).reduce((sum, { items }) => sum + items.length, 0),
  },
];

/** Whether a batch can be used, but not for long. */
export function isSoon(expiry = ""): boolean {
  const days = daysTo(expiry);
  return days >= 0 && days <= SOON_DAYS;
}

const SOON_DAYS = 90;
