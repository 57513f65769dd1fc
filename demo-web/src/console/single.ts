// Logging in at the house's own login service: it sends people back with a code in the address.

import type { Calls } from "../shared/hospital/node.js";
import { TabMemory } from "../shared/hospital/tab_memory.js";

/** What the service sent back. */
export interface Returned {
  code: string;
  state: string;
}

/** The error that the service sent back in place of a code. */
export interface LoginError {
  error: string;
}

const MAX_ERROR_LENGTH = 300;

const memory = new TabMemory("medproof-login-service");

export const hasService = async (node: Calls): Promise<boolean> => (await node.get<{ openid: boolean }>("/v1/login/openid")).openid;

/** Leads to the service. */
export async function leave(node: Calls): Promise<void> {
  const { address, state } = await node.ask<{ address: string; state: string }>("/v1/login/openid", { back: location.origin + location.pathname });
  memory.set(state);
  location.assign(address);
}

/** Takes out of the address what the service sent back, if this tab asked for it: nobody is logged in by another's link. */
export function returned(): Returned | LoginError | undefined {
  const query = new URLSearchParams(location.search);
  const [code, state, asked] = [query.get("code"), query.get("state"), memory.get()];
  if (state === null) return undefined;
  history.replaceState(null, "", location.pathname);
  memory.forget();
  if (state !== asked) return undefined;
  const error = [query.get("error"), query.get("error_description")].filter(Boolean).join(": ");
  return code === null || error ? { error: error.replace(/\p{C}/gu, " ").slice(0, MAX_ERROR_LENGTH) } : { code, state };
}
