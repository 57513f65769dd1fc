import { Checkbox, Flex, Form } from "antd";
import type { ReactNode } from "react";
import { type User, useUser } from "../../auth/user.js";
import { STAFF_ROLES } from "../../i18n/common.js";
import { type Language, useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { MESSAGES, ROLE_HINTS } from "./messages.js";

interface RolesFieldProps {
  /** The role not to offer: people are not programs, and a program cannot be an administrator. */
  without: "machine" | "admin";
  /** The roles that the account already has. They are offered even if they are of no use to the organisation. */
  current?: string[];
  /** A role that cannot be taken away. */
  fixed?: string | undefined;
}

/** Returns the names of staff roles. */
export function roleNames(roles: string[], language: Language): string {
  return roles
    .map((role) => translate(STAFF_ROLES[role] ?? [role, role], language))
    .join(language === "en" ? ", " : "、");
}

/** Returns true if the user's organisation has patients. */
export const hasPatients = ({ member_roles: roles }: User): boolean =>
  roles.includes("hospital") || roles.includes("pharmacy");

/** The field `staff`, with the roles that the organisation can use. */
export function RolesField({ without, current = [], fixed }: RolesFieldProps): ReactNode {
  const t = useMessages(MESSAGES);
  const [user, language] = [useUser(), useLanguage()];
  const isUseful: Record<string, boolean> = {
    nurse: hasPatients(user),
    records: hasPatients(user),
    regulator: user.member_roles.includes("regulator"),
    [without]: false,
  };
  const offered = Object.entries(ROLE_HINTS).filter(([role]) => current.includes(role) || (isUseful[role] ?? true));
  const validator = (_: unknown, roles: string[] = []): Promise<void> =>
    roles.length > 0 ? Promise.resolve() : Promise.reject(new Error(t("rolesMissing")));
  return (
    <Form.Item name="staff" label={t("roles")} rules={[{ validator }]}>
      <Checkbox.Group aria-label={t("roles")}>
        <Flex vertical gap="small">
          {offered.map(([role, hint]) => (
            <Checkbox key={role} value={role} disabled={role === fixed}>
              {roleNames([role], language)} <span className="secondary">· {translate(hint, language)}</span>
            </Checkbox>
          ))}
        </Flex>
      </Checkbox.Group>
    </Form.Item>
  );
}
