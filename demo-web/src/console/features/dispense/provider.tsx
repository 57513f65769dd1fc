// Keeps the desk while the user visits other pages, and opens it for a wristband that is scanned there.

import { useQuery } from "@tanstack/react-query";
import {
  createContext,
  type ReactNode,
  useContext,
  useEffect,
  useLayoutEffect,
  useState,
  useSyncExternalStore,
} from "react";
import type { NavigateFunction } from "react-router";
import { apiEvents } from "../../api/client.js";
import type { User } from "../../auth/user.js";
import { isCode } from "../../scanner/codes.js";
import { useScanner } from "../../scanner/scanner.js";
import { DISPENSE } from "./api.js";
import { classify } from "./decide.js";
import { Desk, type DeskState } from "./desk.js";
import { isUnsettled } from "./lines.js";

export const DISPENSE_PATH = "/dispense";
export const OUTBOX_PATH = "/outbox";

const DeskContext = createContext<Desk | undefined>(undefined);

/** The desk of the logged-in user, for scans that arrive outside React. */
let currentDesk: Desk | undefined;
let isPageShown = false;
let onPageShown: (() => void) | undefined;
/** Settles when the scans made on other pages so far have been dealt with. */
let handover: Promise<unknown> = Promise.resolve();

/** Provides the desk, follows its queued dispensings, and warns before a tab with unsettled scans is closed. */
export function DeskProvider({ children }: { children: ReactNode }): ReactNode {
  const [desk] = useState(() => new Desk());
  const hasQueued = useSyncExternalStore(desk.subscribe, () =>
    desk.state().lines.some(({ outcome }) => outcome.state === "queued"),
  );
  useQuery({
    queryKey: ["queued-dispensings"],
    queryFn: () => desk.refreshQueued().then(() => null),
    enabled: hasQueued,
    refetchInterval: QUEUE_POLL_MS,
    refetchIntervalInBackground: true,
  });
  useEffect(() => {
    const warn = (event: Event): void => {
      if (desk.state().pending > 0 || desk.state().lines.some(isUnsettled)) event.preventDefault();
    };
    [currentDesk, desk.isActive] = [desk, true];
    // The scan that was taken for a badge may have been the next patient's wristband.
    const doubt = (): void => desk.doubtPatient();
    addEventListener("beforeunload", warn);
    apiEvents.addEventListener("badge-refused", doubt);
    return () => {
      [currentDesk, desk.isActive] = [undefined, false];
      removeEventListener("beforeunload", warn);
      apiEvents.removeEventListener("badge-refused", doubt);
    };
  }, [desk]);
  return <DeskContext value={desk}>{children}</DeskContext>;
}

/** Returns the desk, for its actions. */
export function useDesk(): Desk {
  const desk = useContext(DeskContext);
  if (!desk) throw new Error("no user is logged in");
  return desk;
}

/** Returns the desk's current state. */
export function useDeskState(): DeskState {
  const desk = useDesk();
  return useSyncExternalStore(desk.subscribe, desk.state);
}

/** Sends all scans to the desk while the dispensing page is shown. Other pages may swallow a wristband, so leaving casts doubt on the patient. */
export function useDeskScanner(): void {
  const desk = useDesk();
  useScanner(desk.scan);
  useLayoutEffect(() => {
    isPageShown = true;
    onPageShown?.();
    return () => {
      isPageShown = false;
      desk.doubtPatient();
    };
  }, [desk]);
}

/** Opens dispensing for a wristband. Packs that are scanned before the page has opened wait for it, in their order. */
export function openOnWristband(scan: string, user: User, navigate: NavigateFunction): Promise<boolean> {
  const desk = currentDesk;
  if (!desk || !user.may(DISPENSE)) return Promise.resolve(false);
  const isHandled = handover.then(async () => {
    if (!isPageShown) {
      if (!(await isWristband(scan, desk, user))) return false;
      await openPage(navigate);
    }
    if (isPageShown) desk.scan(scan);
    return true;
  });
  handover = isHandled.catch(() => undefined);
  return isHandled;
}

/** An unknown code is taken for a wristband only at the bedside. Elsewhere it may be an order number, which the search finds. */
async function isWristband(scan: string, desk: Desk, user: User): Promise<boolean> {
  const { round } = desk.state();
  const kind = await classify(scan, round?.patient);
  if (kind !== "unknown-wristband") return kind !== "goods";
  return round !== undefined || GS1_WRISTBAND.test(scan) || (user.roles.includes("nurse") && !(await isCode(scan)));
}

function openPage(navigate: NavigateFunction): Promise<void> {
  return new Promise((resolve) => {
    onPageShown = resolve;
    setTimeout(resolve, OPEN_TIMEOUT_MS);
    void navigate(DISPENSE_PATH);
  });
}

const GS1_WRISTBAND = /^(\]\w\w)?8018\d{18}$/;
const QUEUE_POLL_MS = 3_000;
const OPEN_TIMEOUT_MS = 10_000;
