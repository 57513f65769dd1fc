import { queryOptions } from "@tanstack/react-query";
import { api, body, type Schema } from "../../api/client.js";

/** The organisation's staff accounts. */
export const ACCOUNTS = queryOptions({
  queryKey: ["accounts"],
  queryFn: async () => (await body(api.GET("/v1/accounts"))).accounts,
});

/** The organisation's API keys, including revoked ones. */
export const API_KEYS = queryOptions({
  queryKey: ["api-keys"],
  queryFn: async () => (await body(api.GET("/v1/api-keys"))).keys,
});

/** The node's health. */
export const HEALTH = queryOptions({
  queryKey: ["node-health"],
  queryFn: (): Promise<Schema<"NodeHealth">> => body(api.GET("/v1/node")),
  refetchInterval: 10_000,
});
