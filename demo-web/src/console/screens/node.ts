import { moment } from "@medproof/verify/explain";
import { element } from "../../shared/dom.js";
import { pairs } from "../../shared/fields.js";
import { filled } from "../../shared/language.js";
import type { App, Shown } from "../app.js";
import { type Peer, healthOf, isUnsaved } from "../health.js";
import { table } from "./table.js";

/** Whether the node and its peers work, and whether there is a backup. */
export async function health({ text, node, language }: App): Promise<Shown> {
  const health = await healthOf(node);
  const at = (time: number) => moment(language, BigInt(time));
  const size = (bytes: number) => new Intl.NumberFormat(language, { style: "unit", unit: "gigabyte", maximumFractionDigits: 2 }).format(bytes / 1e9);
  const { quorum, nodes, findings } = health.network;
  const [isStopped, isWell] = [health.late || !quorum, findings.length === 0];
  const running = isWell ? { heading: text.nodeWell, severity: "ok" as const } : { heading: text.nodeFaults, severity: "warn" as const };
  return {
    title: text.nodeTitle,
    ...(isStopped ? { heading: text.nodeLate, severity: "bad" } : running),
    content: [
      health.late && element("p", {}, text.nodeLateNext),
      ...findings.map(({ detail, next }) => element("p", { class: "notice warn" }, element("strong", {}, detail), element("br", {}), next.replaceAll("`", ""))),
      nodes.length > 1 && peers(text, nodes),
      nodes.length > 1 && element("h2", {}, text.nodeTitle),
      isUnsaved(health) && element("p", { class: "notice warn" }, filled(text.todoBackup, { count: health.days_without_backup })),
      pairs([text.nodeBlock, `${health.height}, ${at(health.time_ms)}`], [text.nodeWaiting, String(health.waiting)],
        [text.nodeBackup, health.backup_ms === null ? text.nodeNoBackup : at(health.backup_ms)], [text.nodeFile, size(health.ledger_bytes)],
        [text.nodeFree, size(health.free_bytes)], [text.nodeVersion, health.version]),
      element("p", { class: "hint" }, text.nodeBackupHow),
    ],
  };
}

function peers(text: App["text"], nodes: Peer[]): HTMLElement {
  const row = ({ name, own, condition_text: condition, height, lag, clock_ms: clock, version }: Peer): string[] =>
    [own ? filled(text.nodeOwn, { name }) : name, condition, height, lag, clock === null ? null : Math.round(clock / 1000), version]
      .map((cell) => String(cell ?? "–"));
  const columns = [text.nodeMember, text.nodeState, text.nodeBlock, text.nodeLag, text.nodeClock, text.nodeVersion];
  return table(text.nodePeers, columns, nodes.map((node) => row(node)));
}
