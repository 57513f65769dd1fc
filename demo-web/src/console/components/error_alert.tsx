import type { UseInfiniteQueryResult, UseQueryResult } from "@tanstack/react-query";
import { Alert, Button, Skeleton } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { Refusal, Silence } from "../api/client.js";
import { COMMON } from "../i18n/common.js";
import { type Language, useLanguage } from "../i18n/language.js";
import { translator, useMessages } from "../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** A mistake that the console itself finds. Its message is shown to the user. */
export class InputError extends Error {}

/** Says what went wrong and what to do, in the node's own words if it gave any. */
export function describeError(error: unknown, language: Language): { title: string; detail: string } {
  const t = translator(MESSAGES, language);
  if (error instanceof InputError) return { title: error.message, detail: "" };
  if (error instanceof Refusal && error.told.title) {
    const { title, detail, next } = error.told;
    return { title: printable(title), detail: printable([detail, next].filter(Boolean).join(" ")) };
  }
  if (error instanceof Silence && error.isChange) return { title: t("noResponse"), detail: t("maybeDone") };
  if (error instanceof Refusal || error instanceof Silence)
    return { title: t("noResponse"), detail: t("checkConnection") };
  return { title: t("pageError"), detail: t("reload") };
}

/** Shows `error`, or nothing if there is none. */
export function ErrorAlert({ error, onRetry }: { error: unknown; onRetry?: () => void }): ReactNode {
  const language = useLanguage();
  const t = useMessages(COMMON);
  if (!error) return null;
  const { title, detail } = describeError(error, language);
  return (
    <Alert
      className="error-alert"
      type="error"
      showIcon
      title={title}
      description={detail || undefined}
      action={onRetry && <Button onClick={onRetry}>{t("retry")}</Button>}
    />
  );
}

/** Renders a query's data. Shows the error instead if the last request failed, so that old data is not taken as current. */
export function Loaded<T>({
  query,
  children,
}: {
  query: UseQueryResult<T> | UseInfiniteQueryResult<T>;
  children: (data: T) => ReactNode;
}): ReactNode {
  const t = useMessages(COMMON);
  if (query.isError) return <ErrorAlert error={query.error} onRetry={() => void query.refetch()} />;
  if (query.isPending)
    return (
      <div role="status" aria-busy aria-label={t("loading")}>
        <Skeleton title={false} />
      </div>
    );
  return children(query.data);
}
