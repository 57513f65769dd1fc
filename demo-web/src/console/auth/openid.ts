// Single sign-on: the organisation's OpenID provider redirects back with a code in the address.

import { TabMemory } from "../../shared/hospital/tab_memory.js";
import { api, body, Refusal } from "../api/client.js";
import { currentLanguage } from "../i18n/language.js";
import { translate } from "../i18n/messages.js";
import { MESSAGES } from "./messages.js";

const expectedState = new TabMemory("medproof-login-service");

/** Redirects to the provider. */
export async function redirectToProvider(): Promise<void> {
  const { address, state } = await body(
    api.POST("/v1/login/openid", { body: { back: location.origin + location.pathname } }),
  );
  expectedState.set(state);
  location.assign(address);
}

/**
 * Removes the provider's response from the address and returns it, or throws the provider's error. Ignores a response
 * that this tab did not ask for, so that somebody else's link cannot log the user in.
 */
export function takeProviderResponse(): { code: string; state: string } | undefined {
  const query = new URLSearchParams(location.search);
  const [code, state, expected] = [query.get("code"), query.get("state"), expectedState.get()];
  if (state === null) return undefined;
  history.replaceState(null, "", location.pathname);
  expectedState.forget();
  if (state !== expected) return undefined;
  const error = [query.get("error"), query.get("error_description")].filter(Boolean).join(": ");
  if (code !== null && !error) return { code, state };
  const detail = error.replace(/\p{C}/gu, " ").slice(0, MAX_ERROR_LENGTH);
  throw new Refusal(403, {
    code: "access.login-service",
    title: translate(MESSAGES.providerRefused, currentLanguage()),
    detail,
    next: "",
  });
}

const MAX_ERROR_LENGTH = 300;
