import { type Child, element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { filled } from "@medproof/verify/ui/language.js";
import type { App } from "../app.js";
import type { Receipt } from "../report.js";
import type { ReportDraft } from "../report_draft.js";
import { screenWords } from "../words/screens/index.js";

/** Shows how far a report has got: being sent, not sent, or received with what happens next. */
export function reportStatus(app: App, draft: ReportDraft): HTMLElement[] {
  const { session, nodes } = app;
  const text = screenWords(app);
  if (draft.isSending) return [element("p", { id: "sending", class: "told" }, text.reportSending)];
  if (draft.receipt) return received(app, draft, draft.receipt);
  if (draft.failure === "unsupported") {
    const sendPlain = button(
      text.reportSendPlain,
      "plain",
      () => void draft.submit(session, nodes, true),
      "send-plain",
    );
    return [warning(element("h2", {}, text.problem), paragraph(text.reportOldNode), sendPlain)];
  }
  return draft.failure ? [warning(element("h2", {}, text.problem), paragraph(text.reportRefused))] : [];
}

function received(app: App, draft: ReportDraft, { id, kept, keepDays, photoUrl }: Receipt): HTMLElement[] {
  const { session } = app;
  const text = screenWords(app);
  const report = draft.report(session);
  const written = (["note", "place"] as const).filter((part) => report[part] !== "");
  const isTextLost = written.some((part) => !kept.includes(part));
  const isPhotoLost = draft.photo !== null && !kept.includes("photo");
  const steps = [text.reportNextReview, text.reportNextKeep, text.reportNextReply];
  if (keepDays !== null && kept.length > 0) steps.push(filled(text.reportNextErase, { days: keepDays }));
  return [
    element(
      "div",
      { class: "tile" },
      element("h2", {}, text.reportSent),
      paragraph(text.reportNumber),
      element(
        "p",
        { id: "report-number" },
        ...(id.match(/-|[^-]{1,4}/g) ?? []).map((group) => element("span", {}, group)),
      ),
      written.length > 0 && !isTextLost && paragraph(text.reportTextKept),
      draft.photo !== null && !isPhotoLost && paragraph(text.reportPhotoKept),
    ),
    ...(isTextLost || isPhotoLost
      ? [
          warning(
            isTextLost && paragraph(text.reportTextLost),
            isPhotoLost && paragraph(text.reportPhotoLost),
            isPhotoLost &&
              photoUrl !== null &&
              button(text.reportPhotoRetry, "plain", () => void draft.retryPhoto(), "retry-photo"),
          ),
        ]
      : []),
    element("div", { class: "tile" }, element("h2", {}, text.reportNext), ...steps.map(paragraph)),
  ];
}

const paragraph = (text: string): HTMLElement => element("p", {}, text);
const warning = (...content: Child[]): HTMLElement => element("div", { class: "notice bad" }, ...content);
