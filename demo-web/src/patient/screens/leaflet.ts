import type { Assessment } from "@medproof/verify/answer";
import { lotOf, mayHaveLeaflet } from "@medproof/verify/ui/answer/leaflet_button.js";
import { watchRecords, watchWarnings } from "@medproof/verify/ui/tabs.js";
import { localeOf } from "@medproof/verify/ui/leaflet/locale.js";
import { leafletReader, type Reader, type ReaderOptions } from "@medproof/verify/ui/leaflet/reader.js";
import { warningOf } from "@medproof/verify/ui/leaflet/warning.js";
import { currentAnswer, type InHand } from "../answer/in_hand.js";
import type { App, Shown } from "../app.js";
import { medicineOf } from "../medicine.js";

/** The leaflet of the pack in hand or of a saved medicine, below any warning about that pack. */
export async function leaflet(app: App): Promise<Shown> {
  const { language, session } = app;
  const { title } = localeOf(language).text;
  const isInHand = session.scan !== null;
  const [catalogue, subject] = await Promise.all([
    app.catalogue(),
    isInHand ? currentAnswer(app) : savedAnswer(app, session.savedId),
  ]);
  // The browser's history can lead here without a medicine.
  if (!subject || !(subject.pack?.isKept || mayHaveLeaflet(subject.answer)))
    return { title, content: [], enter: () => app.go("start", true) };
  const { answer, pack } = subject;
  const saved = pack?.isKept ? await import("../leaflet/leaflet_saved.js") : null;
  const source = pack && saved ? saved.savedSource(app, pack) : onlineSource(app, subject);
  const open = new AbortController();
  const place = document.createElement("div");
  let shown = answer;
  let reader: Reader | undefined;
  const update = (pending: Promise<{ answer: Assessment } | null>) =>
    void pending.then(
      (latest) => {
        shown = latest?.answer ?? shown;
        reader?.setWarning(warningOf(shown));
      },
      () => undefined,
    );
  return {
    title,
    content: [place],
    enter: () => {
      reader = leafletReader({
        ...source,
        language,
        catalogue,
        warning: warningOf(answer),
        medicine: medicineOf(language, answer, pack) ?? undefined,
      });
      place.append(reader.element);
      const renew = () => update(isInHand ? currentAnswer(app) : savedAnswer(app, session.savedId));
      const recheck = () => (isInHand ? update(currentAnswer(app, { isRenewed: true })) : void saved?.recheck(app));
      watchRecords(recheck, open.signal);
      watchWarnings(() => [shown], recheck, open.signal);
      // A recall may have come since the last check.
      if (saved) {
        app.news.addEventListener("renewed", renew, { signal: open.signal });
        void saved.recheck(app);
      } else if (answer.needsRecheck) update(currentAnswer(app, { isRenewed: true }));
    },
    leave: () => {
      open.abort();
      reader?.dispose();
    },
  };
}

async function savedAnswer({ packs, check }: App, id: string | null): Promise<InHand | null> {
  const pack = id === null ? null : await packs.find(id).catch(() => null);
  const [answer] = pack?.isKept ? (await check.assessSaved([pack])).answers : [];
  return answer ? { answer, evidence: null, pack } : null;
}

function onlineSource({ check }: App, { answer, evidence }: InHand): Pick<ReaderOptions, "load" | "picture"> {
  return {
    load: (edition) => check.leaflet(answer.scan, { ...edition, lot: lotOf(answer, evidence) }),
    picture: check.leafletPicture,
  };
}
