// Unfinished work that survives leaving the page, an expired session and a reload. It must hold no patient data.

import { useSyncExternalStore } from "react";
import { useUser } from "./user.js";

/** Changes a stored value. The function gets the newest value, even between two renders. */
export type Update<T> = (change: (current: T) => T) => void;

const values = new Map<string, unknown>();
const listeners = new Set<() => void>();

/** Returns the user's value called `name` in this browser tab. `initial` must be a constant. */
export function useStored<T>(name: string, initial: T): [T, Update<T>] {
  const { member, subject } = useUser();
  const key = `medproof-${name}/${member}/${subject}`;
  const read = (): T => {
    if (!values.has(key)) values.set(key, JSON.parse(sessionStorage.getItem(key) ?? "null") ?? initial);
    return values.get(key) as T;
  };
  return [useSyncExternalStore(subscribe, read), (change) => write(key, change(read()))];
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

function write(key: string, value: unknown): void {
  values.set(key, value);
  try {
    sessionStorage.setItem(key, JSON.stringify(value));
  } catch {
    // The storage is full. An older value must not come back after a reload.
    sessionStorage.removeItem(key);
  }
  for (const listener of listeners) listener();
}
