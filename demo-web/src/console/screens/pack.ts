import { day, sentence } from "@medproof/verify/explain";
import { answerCard } from "../../shared/card/card.js";
import { under } from "../../shared/card/host.js";
import { element, folded } from "../../shared/dom.js";
import { button, pairs } from "../../shared/fields.js";
import { dayOf } from "../../shared/hospital/days.js";
import { nameOf } from "../../shared/hospital/fhir.js";
import { filled } from "../../shared/language.js";
import type { About, App, Shown } from "../app.js";
import { outstanding, returnable } from "../dispensings.js";
import { recordOf } from "../given.js";
import { wards } from "../house.js";
import { judged, type Judged } from "../judged.js";
import { codeOf, medicineName } from "../names.js";
import { type Deed, type Seen, deedsFor, deedsOfOthers, isInCase, isSetAside, look } from "../packs.js";
import type { ConsoleWords } from "../words/en.js";
import { takeBack } from "./take_back.js";
import { roleNames } from "./roles.js";

type Receiver = Awaited<ReturnType<typeof recordOf>>;

/** What the register says about a pack, and what may be done with it. */
export async function pack(app: App, { scan = "" }: About): Promise<Shown> {
  const { text } = app;
  const seen = await look(app, scan);
  if (seen.waits !== null) return waiting(app, seen, isSetAside(seen.waits));
  const judgement = await judged(app, seen);
  const { explanation: { overall }, reasons } = judgement;
  const receiver = await receiverOf(app, seen);
  const isShared = receiver !== undefined && app.opens("returns") && (await returnable(app.node, seen.scan)).length > 1;
  const isOut = seen.verdict.axes.states.pack === DISPENSED;
  return {
    // To whoever gave it out, that it was given out is no alarm.
    title: isOut && receiver ? text.packOut : overall.title,
    severity: isOut && receiver ? "note" : overall.severity,
    content: [
      receiver ? element("p", {}, filled(isShared ? text.packGivenToSeveral : text.packGivenTo, { name: nameOf(receiver.patient), day: dayOf(receiver.entry.whenHandedOver ?? "", app.language) })) : null,
      overall.detail !== null && !(isOut && receiver) && element("p", {}, overall.detail),
      reasons.length > 0 && element("ul", {}, ...reasons.map(({ title }) => element("li", {}, element("strong", {}, title)))),
      overall.next !== null && !(isOut && receiver) && element("p", {}, overall.next),
      packPairs(app, seen),
      seen.verdict.axes.states.pack === OPENED && pairs([text.openedLeft, String(seen.verdict.axes.quantity_left)]),
      ...nextSteps(app, seen),
      folded(text.packWhy, "why", await cardOf(app, seen, judgement)),
      button(text.packAgain, "link", () => app.go("start"), "again"),
    ],
    take: again(app, scan),
  };
}

/** Who has it, where the caller may read the records. */
async function receiverOf({ node, opens }: App, { reading, verdict: { axes } }: Seen): Promise<Receiver> {
  const isGiven = [DISPENSED, OPENED].includes(axes.states.pack ?? 0);
  if (!isGiven || !reading || !opens("reached")) return undefined;
  return recordOf(node, axes.lot_ledger, { product: reading.products[0], serial: reading.serial });
}

/** The same code once more within a minute is a scanner that read twice. */
export function again({ text, open }: App, scan: string): (code: string) => void {
  const shownMs = Date.now();
  return (code) => {
    if (code !== scan || Date.now() - shownMs > TWICE_MS) return open(code);
    document.getElementById("problem")?.replaceChildren(element("p", { class: "notice", role: "status" }, text.packTwice));
  };
}

/** The ledger's answer is older than what was done here. */
function waiting(app: App, seen: Seen, isAside: boolean): Shown {
  const { text, go } = app;
  const aside = seen.verdict.axes.level === "unit" ? text.unitAside : text.packAside;
  return {
    title: isAside ? aside : text.packOut,
    severity: "bad",
    content: [element("p", {}, isAside ? text.packAsideWaits : text.packWaits), packPairs(app, seen), button(text.packAgain, "link", () => go("start"), "again")],
  };
}

/** What the pack is. */
export function packPairs({ text, language }: App, { reading, verdict: { axes }, medicine }: Seen): HTMLElement {
  return pairs(
    [text.packMedicine, medicine && medicineName(medicine, language)],
    [text.packCode, codeOf(reading?.products[0] ?? "")],
    [text.packSerial, reading?.serial],
    [text.packLot, axes.lot_ledger],
    [text.packExpiry, axes.expiry_day === null ? null : day(language, axes.expiry_day)],
    [text.packUnit, reading?.sscc],
  );
}

/** Everything that was checked, for whoever wants to know. */
async function cardOf({ text, catalogue }: App, { reading }: Seen, { explanation }: Judged): Promise<HTMLElement> {
  const sentences = await catalogue();
  const repairs = (reading?.repairs ?? []).map((name) => sentence(sentences, `repair.${name}`));
  return under(answerCard(text, explanation, repairs, { lookup: text.packTold, node: location.host, fingerprint: null, notes: [], proof: null }));
}

function nextSteps(app: App, seen: Seen): HTMLElement[] {
  const { text, rights } = app;
  const { axes } = seen.verdict;
  if (axes.identifier === "registered" && isInCase(axes)) return [element("p", { class: "notice" }, text.packInCase)];
  const deeds = deedsFor(rights, seen);
  const others = deedsOfOthers(rights, seen).map(([deed, roles]) => filled(text.packOthers, { deed: text[LABELS[deed]], roles: roleNames(text, roles) }));
  const [first] = deeds;
  const look = (deed: Deed) => (deed === first && deed !== "quarantine" ? "main" : "plain");
  return [
    ...(deeds.length === 0 ? [] : [element("h2", {}, text.packNext), element("div", { class: "ways" },
      ...deeds.flatMap((deed) => (deed === "dispense" ? dispensing(app, seen, look(deed)) : [
        button(text[LABELS[deed]], look(deed), () => begin(app, seen, deed), `do-${deed}`),
      ])), deeds.includes("receive") && app.opens("goods-in") && button(text.packDelivery, "plain", () => count(app, seen), "count"))]),
    ...(deeds.length === 0 && others.length > 0 ? [element("h2", {}, text.packOthersTitle), element("ul", { id: "others" }, ...others.map((line) => element("li", {}, line)))] : []),
  ];
}

/** Giving out goes to a patient, where whoever does it may write into the records. */
function dispensing({ text, rights, go, round }: App, seen: Seen, look: string): HTMLElement[] {
  const ask = () => go("confirm", { seen, deed: "dispense" });
  if (!rights.may("post /fhir/{kind}")) return [button(text.deedDispense, look, ask, "do-dispense")];
  const { patient } = round ?? {};
  return [
    ...(patient ? [button(filled(text.deedDispenseTo, { name: nameOf(patient) }), look, () => go("give", { patient, scan: seen.scan }), "do-dispense-round")] : []),
    button(text.deedDispensePatient, patient ? "plain" : look, () => go("patients", { seen }), "do-dispense-patient"),
    button(text.deedDispenseNobody, "plain", ask, "do-dispense"),
  ];
}

/** A pack or case that came with others is compared with what was sent. */
function count({ work, delivery, go }: App, { scan }: Seen): void {
  work(async () => {
    await delivery.scans.add(scan);
    go("goods-in");
  });
}

/** What can be changed again is done at once; what cannot is asked for. */
function begin(app: App, seen: Seen, deed: Deed): void {
  if (deed === "quarantine" || deed === "release") return app.go("confirm", { seen, deed });
  app.work(async () => {
    // Where wards have names, somebody says which one it is.
    if (deed === "ward-issue" && (await wards(app.node)).length > 0) return app.go("ward", { seen });
    if (deed === "undo" && [OPENED, DISPENSED].includes(seen.verdict.axes.states.pack ?? 0)) {
      const [first, second] = await returnable(app.node, seen.scan);
      // With one unit out and no patient there is nothing to choose.
      return first && !second && outstanding(first) === 1 && first.record === undefined ? takeBack(app, seen, first) : app.go("returns", { seen });
    }
    const answer = await app.node.change(deed === "undo" ? `/v1/packs/undo?kind=${seen.undoable ?? 0}` : `/v1/packs/${deed}`, [seen.scan]);
    app.replace("done", { seen, deed, waits: answer.status === 202 });
  });
}

const LABELS: Record<Deed, keyof ConsoleWords> = {
  receive: "deedReceive",
  dispense: "deedDispense",
  "put-away": "deedPutAway",
  "ward-issue": "deedWard",
  undo: "deedUndo",
  release: "deedRelease",
  quarantine: "deedQuarantine",
};

/** States by their numbers: docs/format.md. */
const [OPENED, DISPENSED] = [3, 4];

const TWICE_MS = 60_000;
