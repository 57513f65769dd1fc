// The interface between the console's frame and its features. Each folder in `features/` exports one `Feature`.

import type { ComponentType, ReactNode } from "react";
import type { NavigateFunction } from "react-router";
import type { Operation } from "./api/operations.js";
import type { User } from "./auth/user.js";
import type { Language } from "./i18n/language.js";
import type { Text } from "./i18n/messages.js";

/** An operation that the user must be allowed to call, or any other condition. The node enforces the same rule. */
export type Requirement = Operation | ((user: User) => boolean);

/** A screen with its address. */
export interface PageRoute {
  path: string;
  component: ComponentType;
  requires?: Requirement;
  /** True if the page also opens without a login. It must then use `useOptionalUser`. */
  isPublic?: boolean;
}

/** An entry in the sidebar. It is shown to users who may open the page at `path`. */
export interface MenuEntry {
  path: string;
  label: Text;
  icon: ReactNode;
  /** The position; lower numbers come first. */
  order: number;
  /** A further condition, for pages that a role may open but rarely needs. */
  requires?: Requirement;
  /** True hides the entry from hospitals and pharmacies until they ask for the manufacturing pages. */
  isManufacturing?: boolean;
}

/** A task on the dashboard. */
export interface Todo {
  severity: "error" | "warning" | "info";
  kind: string;
  task: string;
  path: string;
  sinceMs?: number;
  /** The number of things behind a grouped task, for the menu's badge. */
  count?: number;
}

/** A source of tasks. Those of severity `error` also count towards the badge of the menu entry `menuPath`. */
export interface TodoSource {
  name: string;
  requires: Requirement;
  menuPath?: string;
  load: (user: User, language: Language) => Promise<Todo[]>;
}

/** A part of the dashboard: a button beside the title, a banner, one or more figures, or a card. */
export interface Widget {
  slot: "action" | "banner" | "figure" | "card";
  order: number;
  requires: Requirement;
  component: ComponentType;
}

/** One area of the console. */
export interface Feature {
  pages: PageRoute[];
  menu?: MenuEntry[];
  todos?: TodoSource[];
  widgets?: Widget[];
  /** Holds state across pages. It survives a new login of the same user, and is reset for another user. */
  Provider?: ComponentType<{ children: ReactNode }>;
  /** Shown above every page, for unfinished work. */
  Notice?: ComponentType;
  /** Offered each scan that the current page does not take. Returns true if it handled the scan. */
  onScan?: (scan: string, user: User, navigate: NavigateFunction) => Promise<boolean>;
  /** Returns the address of the one page that a search identifies, such as a report by its number. */
  resolveSearch?: (query: string, user: User) => Promise<string | undefined>;
}
