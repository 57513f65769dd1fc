import type { ReactNode } from "react";
import { useLocation, useRouteError } from "react-router";
import { meets, useOptionalUser } from "../auth/user.js";
import { LinkButton } from "../components/display.js";
import { describeError } from "../components/error_alert.js";
import { Page } from "../components/page.js";
import type { PageRoute } from "../feature.js";
import { useLanguage } from "../i18n/language.js";
import { useMessages } from "../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** Renders a page if the user may open it. Each path gets a fresh page, so no state carries over to another item. */
export function Guard({ page }: { page: PageRoute }): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useOptionalUser();
  const { pathname } = useLocation();
  if (user ? meets(user, page.requires) : page.isPublic) return <page.component key={pathname} />;
  return <DeadEnd title={t("forbidden")} detail={t("askAdmin")} />;
}

/** The page for an unknown address. */
export function NotFound(): ReactNode {
  return <DeadEnd title={useMessages(MESSAGES)("notFound")} detail="" />;
}

/** Replaces a page that threw an exception. */
export function Crashed(): ReactNode {
  return <DeadEnd {...describeError(useRouteError(), useLanguage())} />;
}

function DeadEnd({ title, detail }: { title: string; detail: string }): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <Page title={title}>
      {detail && <p>{detail}</p>}
      <div>
        <LinkButton to="/">{t("toDashboard")}</LinkButton>
      </div>
    </Page>
  );
}
