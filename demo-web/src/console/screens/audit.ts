import { moment } from "@medproof/verify/explain";
import { download } from "../../shared/download.js";
import { element } from "../../shared/dom.js";
import { button } from "../../shared/fields.js";
import { filled } from "../../shared/language.js";
import type { App, Shown } from "../app.js";
import type { ConsoleWords } from "../words/en.js";
import { table } from "./table.js";

/** An entry of the audit log: docs/operate says how the whole log is checked. */
interface Entry {
  time_ms: number;
  actor: string;
  action: string;
  decision: "done" | "refused" | "failed";
  code?: string;
  count: number;
}

/** Who did what, the newest first. */
export async function audit(app: App): Promise<Shown> {
  const { text, node, language, work } = app;
  const entries = read(new TextDecoder().decode(await node.message(`/v1/audit?last=${MOST}`, TEXT)));
  const catalogue = await app.catalogue();
  const rows = entries.reverse().map(({ time_ms: time, actor, action, decision, code = "", count }) =>
    [moment(language, BigInt(time)), actor || text.accessNobody, action.replace(/\{\w+\}/g, "…"), [text[DECISIONS[decision]], catalogue[code]?.title].filter(Boolean).join(": "), String(count)]);
  const save = () => work(async () => download("audit.log", TEXT, await node.message("/v1/audit", TEXT)));
  return {
    title: text.auditTitle,
    content: [
      element("p", {}, filled(text.auditIntro, { count: MOST })),
      element("div", { class: "ways" }, button(text.auditSave, "plain", save, "save")),
      table(text.auditTitle, [text.auditWhen, text.accessWho, text.auditWhat, text.auditDecision, text.auditCount], rows),
    ],
  };
}

/** Each line is a hash and an entry; the first one says where the log begins. Entries of other members are a hash and `-`. */
const read = (log: string): Entry[] => log.split("\n").slice(1).filter((line) => line.endsWith("}")).map((line) => JSON.parse(line.slice(line.indexOf(" ") + 1)) as Entry);

const DECISIONS: Record<Entry["decision"], keyof ConsoleWords> = { done: "auditDone", refused: "auditRefused", failed: "auditFailed" };
const MOST = 200;
const TEXT = "text/plain";
