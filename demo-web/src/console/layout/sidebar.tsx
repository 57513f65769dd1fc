import { SafetyCertificateFilled } from "@ant-design/icons";
import type { ReactNode } from "react";
import { Link, NavLink } from "react-router";
import { meets, useUser } from "../auth/user.js";
import { FEATURES } from "../features/index.js";
import { useLanguage } from "../i18n/language.js";
import { translate, useMessages } from "../i18n/messages.js";
import { HelpLink } from "./help.js";
import { useShowsManufacturing } from "./manufacturing.js";
import { MESSAGES } from "./messages.js";
import { useTodos } from "./todos.js";

/** The product's name, which links to the dashboard. */
export function Brand(): ReactNode {
  return (
    <Link to="/" className="brand">
      <SafetyCertificateFilled aria-hidden />
      MedProof
    </Link>
  );
}

/** The pages that the user may open, each with its number of urgent tasks. */
export function Sidebar({ onNavigate }: { onNavigate?: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const [user, language] = [useUser(), useLanguage()];
  const { todos } = useTodos();
  const showsManufacturing = useShowsManufacturing();
  const allowed = FEATURES.flatMap(({ pages }) => pages)
    .filter(({ requires }) => meets(user, requires))
    .map(({ path }) => path);
  const entries = FEATURES.flatMap(({ menu = [] }) => menu).filter(
    ({ path, requires, isManufacturing }) =>
      allowed.includes(path) && meets(user, requires) && (showsManufacturing || !isManufacturing),
  );
  return (
    <nav aria-label={t("menu")}>
      <Brand />
      <ul className="menu">
        {entries
          .toSorted((a, b) => a.order - b.order)
          .map(({ path, label, icon }) => {
            const count = todos
              .filter(({ menuPath, severity }) => menuPath === path && severity === "error")
              .reduce((total, todo) => total + (todo.count ?? 1), 0);
            return (
              <li key={path}>
                <NavLink to={path} end={path === "/"} onClick={() => onNavigate?.()}>
                  <span aria-hidden>{icon}</span>
                  {translate(label, language)}
                  {count > 0 && (
                    <span className="count" title={t("urgent", { count })}>
                      {count}
                    </span>
                  )}
                </NavLink>
              </li>
            );
          })}
        <li>
          <HelpLink />
        </li>
      </ul>
    </nav>
  );
}
