import { Alert } from "antd";
import { type ReactNode, useEffect, useState } from "react";
import { apiEvents, DOUBTS } from "../../api/client.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** Warns about moved goods that may be recalled, falsified or booked twice, or lack their order, until it is closed. */
export function MovementWarnings(): ReactNode {
  const t = useMessages(MESSAGES);
  const close = useMessages(COMMON)("close");
  const [shown, setShown] = useState<Doubt[]>([]);
  useEffect(() => {
    const listening = new AbortController();
    for (const doubt of DOUBTS)
      apiEvents.addEventListener(doubt, () => setShown((others) => [...new Set([...others, doubt])]), {
        signal: listening.signal,
      });
    return () => listening.abort();
  }, []);
  const closable = { closeIcon: true, "aria-label": close, onClose: () => setShown([]) };
  const title = shown.map((doubt) => t(TEXTS[doubt])).join(" ");
  return title && <Alert type="warning" showIcon title={title} closable={closable} />;
}

type Doubt = (typeof DOUBTS)[number];

const TEXTS = {
  "unidentified-medicine": "movedUnidentified",
  "recall-reported": "movedReported",
  "suspect-pack": "movedSuspect",
  "custody-gap": "movedFromOutside",
  "shipped-without-order": "shippedWithoutOrder",
  "returned-without-order": "returnedWithoutOrder",
  "returned-past-supplier": "returnedPastSupplier",
  "repeated-entry": "repeatedEntry",
  "repeated-order": "repeatedOrder",
} as const;
