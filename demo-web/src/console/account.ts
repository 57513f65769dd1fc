/** Somebody who may log in. */
export interface Account {
  name: string;
  staff: string[];
  is_closed: boolean;
  has_badge: boolean;
}

/** An account with what was made for its owner, which the node tells once. */
export interface Made extends Account {
  password?: string;
  badge?: string;
}

/** A program's API key, without its secret. */
export interface ApiKey {
  name: string;
  staff: string[];
  created: KeyEvent;
  revoked: KeyEvent | null;
}

/** The creation or revocation of an API key. */
export interface KeyEvent {
  by: string;
  time_ms: number;
}

/** A new API key with its secret, which the node sends once. */
export interface CreatedApiKey extends ApiKey {
  secret: string;
}
