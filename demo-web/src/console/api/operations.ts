// The node's own description of its API: who may call each operation, and which ones change something.

import { once } from "../../shared/once.js";
import type { paths } from "./schema.js";

type Method = "get" | "post" | "put" | "delete";

/** An operation of the API, such as `post /v1/dispensings`. */
export type Operation = {
  [P in keyof paths]: { [M in Method]: paths[P] extends Record<M, object> ? `${M} ${P}` : never }[Method];
}[keyof paths];

/** The parts of an OpenAPI operation that the console reads. */
export interface OperationInfo {
  parameters?: { name: string }[];
  "x-staff-roles"?: string[];
  "x-member-roles"?: string[];
  "x-purposes"?: string[];
}

/** Operations by path and method. */
export type Operations = Record<string, Record<string, OperationInfo>>;

/** Loads the operations, once. */
export const loadOperations: () => Promise<Operations> = once(async () => {
  const response = await fetch("/openapi.json", { credentials: "omit" });
  if (!response.ok) throw new Error(`/openapi.json: ${response.status}`);
  return ((await response.json()) as { paths: Operations }).paths;
});

/** Returns true if a POST request to `pathname` accepts an idempotency key. */
export async function takesIdempotencyKey(pathname: string): Promise<boolean> {
  const operations = await loadOperations();
  const segments = decodeURI(pathname).split("/");
  const matches = (template: string): boolean => {
    const parts = template.split("/");
    return (
      parts.length === segments.length && parts.every((part, index) => part.startsWith("{") || part === segments[index])
    );
  };
  const operation =
    operations[pathname]?.["post"] ??
    Object.entries(operations).find(([path, methods]) => methods["post"] && matches(path))?.[1]["post"];
  return operation?.parameters?.some(({ name }) => name === "Idempotency-Key") ?? false;
}
