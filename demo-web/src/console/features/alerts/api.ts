// Alerts: suspect packs, refusals, patients' reports and other events that somebody must review.

import { api, body, Refusal, type Schema } from "../../api/client.js";
import type { User } from "../../auth/user.js";
import { paths } from "../../paths.js";
import { itemCode, parseCode } from "../../scanner/codes.js";

/** A pack, a case, or a batch without serials. */
export interface Subject {
  product?: string | null | undefined;
  lot?: string | null;
  serial?: string | null;
  sscc?: string | null;
  /** A code for looking it up. */
  code?: string | undefined;
}

/** The details of an alert. Each cause has only some of them. */
export interface Details {
  emvs_alert?: string;
  /** The kind of the refused event. */
  kind?: number;
  item?: Subject;
  dispensed_ms?: number;
  items?: Subject[];
  /** The number of reported packs, which can be more than `items` lists. */
  count?: number;
  suspects?: { reason: string }[];
  /** The member or the user who reported a suspect pack. */
  reporter?: number;
  reported_by?: string;
  /** A patient's scan, the warning signs, and the verdict's codes. Anybody can write anything here. */
  code?: string;
  signs?: string[];
  reasons?: string[];
  has_private_parts?: boolean;
  /** The IDs of the public's reports that another member has confirmed. */
  reports?: string[];
  /** The user who opened a patient's records, or dispensed more than was in stock. */
  subject?: string;
  patient?: string;
  /** The first EPCIS event that was not applied. */
  event_id?: string;
  /** A shortfall in packs, and with its unit. Older alerts have only the first. */
  shortfall?: number;
  quantity?: Schema<"Quantity">;
  /** The code of the reason why dispensed stock should not have been used. */
  refusal?: string;
  /** The class and the cause of a reported recall. */
  severity?: number;
  cause?: number;
  /** The date and the details that a second hospital entered. */
  disputed_expiry?: string | null;
  disputed_details?: Schema<"Medicine">["info"];
  /** The members and the packs of a misdirected return. */
  sender?: number;
  consignee?: number;
  packs?: Subject[];
  /** The place, the period and the findings of a temperature log. */
  location?: { ward: number | null } | null;
  range?: Schema<"TemperaturePeriod">;
  stock?: Schema<"AssessedStock">[];
  /** The height of two conflicting blocks. */
  height?: number;
  /** The ID and the name of the contract that raised the alert, and what it did. */
  contract?: string;
  title?: Schema<"BilingualText">;
  activity?: Schema<"ContractActivityEntry">;
}

/** An alert with the packs that it is about. */
export type Alert<Raw = Schema<"Alert">> = Omit<Raw, "details"> & { details: Details; subjects: Subject[] };

/** Returns true until somebody has confirmed or dismissed the alert. */
export const isOpen = ({ outcome }: Alert): boolean => !outcome || outcome.what === "under-investigation";

/** Loads one page of alerts, newest first. */
export async function loadAlerts(query: {
  before?: string;
  cause?: string;
  open?: "true";
  most?: string;
}): Promise<{ alerts: Alert[]; next: string | null }> {
  const { alerts, next } = await body(api.GET("/v1/alerts", { params: { query } }));
  return { alerts: await Promise.all(alerts.map(withSubjects)), next };
}

/** Loads an alert with the state of its packs. */
export async function loadAlert(id: string): Promise<Alert<Schema<"AlertDetails">>> {
  return withSubjects(await body(api.GET("/v1/alerts/{id}", { params: { path: { id } } })));
}

/** Returns the address of the alert whose number is `typed`, if the user may see it. Spaces, punctuation and case are ignored. */
export async function findAlertPath(typed: string, user: User): Promise<string | undefined> {
  const digits = typed
    .normalize("NFKC")
    .toLowerCase()
    .replace(/[\s\p{P}]/gu, "");
  if (!/^[0-9a-f]{32}$/.test(digits) || !user.may("get /v1/alerts/{id}")) return undefined;
  try {
    return paths.alert((await loadAlert(`${digits.slice(0, 16)}-${digits.slice(16)}`)).id);
  } catch (error) {
    if (error instanceof Refusal && error.status === 404) return undefined;
    throw error;
  }
}

async function withSubjects<Raw extends Schema<"Alert">>(alert: Raw): Promise<Alert<Raw>> {
  const details = (alert.details ?? {}) as Details;
  return { ...alert, details, subjects: await subjectsOf(details) };
}

async function subjectsOf({ item, packs = [], items = item ? [item] : packs, code }: Details): Promise<Subject[]> {
  // The node keeps only the hash of a code that it could not read.
  if (code === undefined || code.startsWith("unreadable"))
    return items.map((subject) => ({ ...subject, code: itemCode(subject) }));
  const [reading, another] = (await parseCode(code)).readings;
  return [
    {
      code,
      ...(reading &&
        !another && { product: reading.products[0], serial: reading.serial, lot: reading.lot, sscc: reading.sscc }),
    },
  ];
}
