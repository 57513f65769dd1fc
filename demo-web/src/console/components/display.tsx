// Small elements that look the same on every page.

import { Button, type ButtonProps, Card, Tag } from "antd";
import type { ReactNode } from "react";
import { Link, useHref } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { formatNumber } from "../i18n/format.js";
import { paths } from "../paths.js";

/** The meaning of a colour. `success` needs positive evidence from the node. */
export type Tone = "success" | "warning" | "error" | "info" | "neutral";

/** A status in words and colour. */
export function StatusTag({ tone, children }: { tone: Tone; children: ReactNode }): ReactNode {
  return <Tag className={`status status-${tone}`}>{children}</Tag>;
}

/** A batch number, serial number or hash, in a font that tells 0 from O. */
export function Code({ children }: { children: string }): ReactNode {
  return <span className="code">{printable(children)}</span>;
}

/** A link to a batch's page. `printed` is its number on the box, if that differs. */
export function BatchLink({
  product,
  lot,
  printed,
}: {
  product: string;
  lot: string;
  printed?: string | null | undefined;
}): ReactNode {
  return (
    <Link to={paths.batch(product, lot)}>
      <Code>{printed ?? lot}</Code>
    </Link>
  );
}

/** A link that looks like a button. */
export function LinkButton({ to, ...props }: { to: string } & ButtonProps): ReactNode {
  return <Button href={useHref(to)} {...props} />;
}

/** A figure on the dashboard, which links to its list. */
export function Figure({
  label,
  value,
  detail,
  to,
}: {
  label: string;
  value: number | string;
  detail?: string;
  to: string;
}): ReactNode {
  return (
    <Card size="small">
      <Link to={to} className="figure">
        <span className="secondary">{label}</span>
        <strong>{typeof value === "number" ? formatNumber(value) : value}</strong>
        <span className="secondary">{detail}</span>
      </Link>
    </Card>
  );
}
