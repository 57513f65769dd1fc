import { Flex } from "antd";
import { type ReactNode, useEffect, useRef } from "react";
import { Link } from "react-router";

interface PageProps {
  /** The heading and the browser tab's title. It stays in the browser's history, so it never names a patient. */
  title: string;
  /** A heading that replaces `title` on the page. */
  heading?: ReactNode;
  /** The list that this page belongs to. */
  parent?: { path: string; label: string };
  actions?: ReactNode;
  children?: ReactNode;
}

/** A page's heading, buttons and content. */
export function Page({ title, heading, parent, actions, children }: PageProps): ReactNode {
  const h1 = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    document.title = `${title} – MedProof`;
  }, [title]);
  // Tell screen readers about the new page, unless one of its fields has taken the focus.
  useEffect(() => {
    if (!document.querySelector("main")?.contains(document.activeElement)) h1.current?.focus({ preventScroll: true });
  }, []);
  return (
    <Flex vertical gap="middle">
      <Flex justify="space-between" align="end" gap="small" wrap>
        <div>
          {parent && <Link to={parent.path}>‹ {parent.label}</Link>}
          <h1 ref={h1} tabIndex={-1}>
            {heading ?? title}
          </h1>
        </div>
        <Flex gap="small" wrap>
          {actions}
        </Flex>
      </Flex>
      {children}
    </Flex>
  );
}
