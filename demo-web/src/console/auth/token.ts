import { TabMemory } from "../../shared/hospital/tab_memory.js";

/** The bearer token. It lasts as long as the browser tab. */
export const tokenStore = new TabMemory("medproof-token");

/** Extracts the token from a link of `medproof token --link`, or accepts a token alone. */
export function parseToken(text: string): string | undefined {
  return /(?:^|#token=)([\w-]+\.[\w-]+\.[\w-]+)$/.exec(text.trim())?.[1];
}
