/** What the page tells the service worker, which sees neither its settings nor its language. */
export interface Told {
  nodes: readonly string[];
  language: string;
  /** The words of a notification. They name no medicine: a locked screen shows them to everybody. */
  title: string;
  warning: string;
  /** Missing if an earlier version of the page stored this. */
  safetyChange?: string;
}

export async function tell(told: Told): Promise<void> {
  await (await caches.open(PLACE)).put(ADDRESS, new Response(JSON.stringify(told)));
}

/** Null where no page has said anything yet. */
export async function heard(): Promise<Told | null> {
  const told = await (await caches.open(PLACE)).match(ADDRESS);
  return told ? ((await told.json()) as Told) : null;
}

/** The saved page's own places begin with `medproof-` and go with each new version; this one stays. */
const PLACE = "told";
const ADDRESS = "told.json";
