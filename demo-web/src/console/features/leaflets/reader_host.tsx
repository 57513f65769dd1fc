import { type ReactNode, useLayoutEffect, useRef } from "react";
import type { Reader, Warning } from "@medproof/verify/ui/leaflet/reader.js";

/** Shows the patient page's reader. It starts afresh whenever `create` changes. */
export function ReaderHost({ create, warning = null }: { create: () => Reader; warning?: Warning | null }): ReactNode {
  const [host, current] = [useRef<HTMLDivElement>(null), useRef<Reader>(null)];
  useLayoutEffect(() => {
    const reader = create();
    current.current = reader;
    host.current?.replaceChildren(reader.element);
    return () => reader.dispose();
  }, [create, current, host]);
  useLayoutEffect(() => current.current?.setWarning(warning));
  return <div ref={host} className="leaflet-host" />;
}
