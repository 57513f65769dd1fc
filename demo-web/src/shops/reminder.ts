// A calendar file (RFC 5545) that reminds a shop's owner to replace the anchor.

import type { TrustFile } from "./trust_file.js";

/** Returns an all-day event with an alarm, on the day on which the widget starts to warn. */
export function reminder({ fingerprint, warnFrom }: TrustFile, title: string, description: string): string {
  const lines = [
    "BEGIN:VCALENDAR",
    "VERSION:2.0",
    "PRODID:-//MedProof//Widget//EN",
    "BEGIN:VEVENT",
    `UID:medproof-anchor-${fingerprint}`,
    `DTSTAMP:${timestamp(new Date())}`,
    `DTSTART;VALUE=DATE:${timestamp(warnFrom).slice(0, 8)}`,
    `SUMMARY:${escapeText(title)}`,
    `DESCRIPTION:${escapeText(description)}`,
    "BEGIN:VALARM",
    "ACTION:DISPLAY",
    `DESCRIPTION:${escapeText(title)}`,
    "TRIGGER:PT9H",
    "END:VALARM",
    "END:VEVENT",
    "END:VCALENDAR",
  ];
  return lines.map((line) => `${fold(line)}\r\n`).join("");
}

const timestamp = (date: Date): string => date.toISOString().replaceAll(/[-:]|\.\d+/g, "");

const escapeText = (text: string): string => text.replaceAll(/[\\;,]/g, "\\$&").replaceAll("\n", "\\n");

/** A line may have 75 bytes: 74 ASCII characters after the leading space, or 24 Chinese ones. */
function fold(line: string): string {
  return (line.match(/^[ -~]*$/.test(line) ? /.{1,74}/gu : /.{1,24}/gu) ?? []).join("\r\n ");
}
