// The question for a second person, which any request about a controlled medicine can raise.

import type { Told } from "../../shared/hospital/node.js";
import type { Schema } from "./client.js";

/** A request, and the refusal that asks for a second person. */
export interface Subject {
  told: Told;
  path: string;
  body:
    | string[]
    | (Partial<Pick<Schema<"DispenseRequest">, "patient" | "quantity">> & {
        lines?: Schema<"CountedLine">[];
        amount?: string;
      });
}

/** A request that waits for a second person. */
export interface CountersignerRequest {
  id: number;
  subject: Subject;
  /** The refusal of the previous credentials. */
  error: unknown;
  /** Sends the request again, or without credentials gives it up. Later calls do nothing. */
  answer: (credentials?: Schema<"Login">) => void;
}

let waiting: CountersignerRequest[] = [];
let lastId = 0;
const listeners = new Set<() => void>();

/** The oldest waiting request, for `useSyncExternalStore`. */
export const countersignerStore = {
  current: (): CountersignerRequest | undefined => waiting[0],
  subscribe: (listener: () => void): (() => void) => {
    listeners.add(listener);
    return () => listeners.delete(listener);
  },
  cancelAll: (): void => waiting.forEach((request) => request.answer()),
};

/** Asks for a second person. Returns the value of the request header, or nothing if the user cancels. */
export function askCountersigner(subject: Subject, error: unknown): Promise<string | undefined> {
  return new Promise((resolve) => {
    const id = ++lastId;
    const answer = (credentials?: Schema<"Login">): void => {
      publish(waiting.filter((request) => request.id !== id));
      resolve(credentials && new URLSearchParams(Object.entries(credentials)).toString());
    };
    publish([...waiting, { id, subject, error, answer }]);
  });
}

function publish(requests: CountersignerRequest[]): void {
  waiting = requests;
  for (const listener of listeners) listener();
}
