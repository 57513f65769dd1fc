/** Returns true if a demonstration's node may give this page a token. The node decides; this only avoids buttons that must fail. */
export const isLocal = (): boolean => ["localhost", "127.0.0.1", "[::1]"].includes(location.hostname);
