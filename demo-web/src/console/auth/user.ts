import { createContext, useContext } from "react";
import { api, body, type Schema } from "../api/client.js";
import { loadOperations, type Operation } from "../api/operations.js";
import type { Requirement } from "../feature.js";

/** The logged-in user. */
export interface User extends Schema<"Me"> {
  /** Returns true if the node's access table lets the user call `operation`. */
  may: (operation: Operation) => boolean;
}

/** Loads the user of the current token. */
export async function loadUser(): Promise<User> {
  const [me, operations] = await Promise.all([body(api.GET("/v1/me")), loadOperations()]);
  const allows = (listed: string[] | undefined, own: (string | null)[]): boolean =>
    !listed?.length || listed.some((name) => own.includes(name));
  const may = (operation: Operation): boolean => {
    const [method = "", path = ""] = operation.split(" ");
    const info = operations[path]?.[method];
    return (
      info !== undefined &&
      allows(info["x-staff-roles"], me.roles) &&
      allows(info["x-member-roles"], me.member_roles) &&
      allows(info["x-purposes"], [me.purpose])
    );
  };
  return { ...me, may };
}

/** Returns true if there is no requirement, or `user` meets it. */
export function meets(user: User, requirement: Requirement | undefined): boolean {
  if (requirement === undefined) return true;
  return typeof requirement === "string" ? user.may(requirement) : requirement(user);
}

export const UserContext = createContext<User | undefined>(undefined);

/** Returns the user on a public page, where there may be none. */
export const useOptionalUser = (): User | undefined => useContext(UserContext);

/** Returns the user on a page that needs a login. */
export function useUser(): User {
  const user = useOptionalUser();
  if (!user) throw new Error("no user is logged in");
  return user;
}

/** Returns true if the user may act as the regulator, which needs that role for the user and for the member. */
export const actsAsRegulator = ({ roles, member_roles }: User): boolean =>
  roles.includes("regulator") && member_roles.includes("regulator");
