/* tslint:disable */
/* eslint-disable */
/**
 * A change since the previous check, about which a person should be notified.
 */
export type Change = "recalled" | "blocked" | "lifted";

/**
 * A count of how many items in a logistic unit were scanned.
 */
export interface Contents {
    /**
     * The unit's 18-digit SSCC.
     */
    sscc: string;
    /**
     * The generation, which distinguishes reuses of the SSCC.
     */
    generation: number;
    /**
     * Direct children on the ledger.
     */
    children: number;
    /**
     * Number of distinct direct children that count as scanned. A child counts if its own code or all of its contents
     * were scanned.
     */
    seen: number;
    /**
     * Whether the scans cover the whole unit.
     */
    complete: boolean;
}

/**
 * A hospital's record of a dispensing. It answers the question about the date, and can add warnings.
 */
export interface HospitalRecord {
    /**
     * The dispensing date.
     */
    dispensedDate: string | null;
    /**
     * Whether the pack was dispensed in parts. Each later part moves the register's date.
     */
    split: boolean;
    /**
     * The cause of the hospital's own recall notice for the batch: 1 to 8, or 0 if it states none.
     */
    recallReason: number | null;
    /**
     * The expiry date, if the hospital shortened it.
     */
    expiryDate: string | null;
    /**
     * Whether the hospital was asked for its notices and did not answer.
     */
    unreachable: boolean;
}

/**
 * A language and a market.
 */
export interface LeafletEdition {
    /**
     * A lowercase BCP 47 tag, such as `en` or `zh-hans`.
     */
    language: string;
    /**
     * A country code, such as `CN`, or an empty string for all markets.
     */
    market: string;
}

/**
 * A member's names, GLN and web domains.
 */
export interface MemberInfo {
    /**
     * Name in Chinese.
     */
    name_zh: string;
    /**
     * Name in English.
     */
    name_en: string;
    /**
     * Global Location Number, 13 digits, or empty.
     */
    gln: string;
    /**
     * The domains of its web shops.
     */
    domains: string[];
}

/**
 * A possible reply.
 */
export interface Choice {
    /**
     * The stable name of the reply.
     */
    kind: ChoiceKind;
    /**
     * The button's text.
     */
    label: string;
    /**
     * A second line for the button.
     */
    hint: string | null;
    /**
     * The replies with which to assess the facts again.
     */
    replies: Replies;
    /**
     * For a `reading`: the code to check instead of the original scan.
     */
    scan: string | null;
}

/**
 * A product's names, marketing details and storage limits.
 */
export interface ProductInfo {
    /**
     * Generic name in Chinese.
     */
    name_zh: string;
    /**
     * Generic name in English.
     */
    name_en: string;
    /**
     * The marketing authorisation holder.
     */
    holder: string;
    /**
     * Dosage form.
     */
    form: string;
    /**
     * Strength, with its unit.
     */
    strength: string;
    /**
     * Contents of a pack.
     */
    pack_size: string;
    /**
     * Approval number.
     */
    approval_number: string;
    /**
     * ATC code (WHO).
     */
    atc: string;
    /**
     * Lowest storage temperature, in 0.1 °C.
     */
    min_decicelsius: number | null;
    /**
     * Highest storage temperature, in 0.1 °C.
     */
    max_decicelsius: number | null;
    /**
     * Total minutes a pack may spend outside these limits.
     */
    cumulative_minutes: number | null;
}

/**
 * A question to the person.
 */
export interface OpenQuestion {
    /**
     * The subject of the question.
     */
    kind: QuestionKind;
    /**
     * The question.
     */
    text: string;
    /**
     * Explanations to show below it.
     */
    hints: string[];
    /**
     * The possible replies.
     */
    choices: Choice[];
}

/**
 * A recall or withdrawal that is in force.
 */
export interface Recalled {
    /**
     * The numeric code of the event kind, as listed in `docs/events.md`.
     */
    kind: number;
    /**
     * The day on which it was ordered.
     */
    day: number;
    /**
     * The numeric code of the role in which the sender ordered the recall or withdrawal.
     */
    role: number;
    /**
     * Severity from 1 (highest) to 3 (lowest), or 0 if not stated.
     */
    severity: number;
    /**
     * The reason code, or 0 if not stated.
     */
    reason: number;
    /**
     * The member that ordered it, if proved.
     */
    sender: MemberInfo | null;
}

/**
 * A recall or withdrawal.
 */
export interface Recall {
    /**
     * The kind of measure.
     */
    kind: RecallKind;
    /**
     * The batch, or nothing if the whole product is affected.
     */
    batch: string | null;
    /**
     * The cause, in words.
     */
    cause: string | null;
    /**
     * The possible harm, in words.
     */
    risk: string | null;
    /**
     * The organisation that ordered it.
     */
    orderedBy: string | null;
    /**
     * The date of the order.
     */
    date: string | null;
}

/**
 * A request to a node and its outcome.
 */
export interface Attempt {
    /**
     * The node's base URL, exactly as the caller supplied it.
     */
    node: string;
    /**
     * The type of request: `update`, `bucket`, `proof`, `bundle`, `seller` or `notice`.
     */
    asked: "update" | "bucket" | "proof" | "bundle" | "seller" | "notice";
    /**
     * `taken`, the code of a failed check, `status` and the HTTP status, or the transport's error.
     */
    outcome: string;
}

/**
 * A request to a node that failed or produced no usable result.
 */
export interface Fault {
    /**
     * The node's base URL, exactly as the caller supplied it.
     */
    node: string;
    /**
     * A stable code, or `network: ` followed by the transport error.
     */
    reason: string;
}

/**
 * A time in ms since 1970 UTC. It is serialized as ISO 8601 text.
 */
export type Timestamp = string;

/**
 * A verdict in flat form.
 */
export interface Verdict {
    /**
     * The overall result: `ok`, `warn`, `do-not-use`, `unknown` or `cannot-tell`.
     */
    overall: "ok" | "warn" | "do-not-use" | "unknown" | "cannot-tell";
    /**
     * Stable reason codes for the result, in the same order as the fields of [`Axes`].
     */
    reasons: string[];
    /**
     * The detailed result for each aspect that was checked.
     */
    axes: Axes;
}

/**
 * An HTTP request that the caller must send to one node.
 */
export interface Question {
    /**
     * The node's base URL, exactly as the caller supplied it.
     */
    node: string;
    /**
     * The full request URL, which starts with the node's base URL.
     */
    url: string;
    /**
     * The JSON body of a POST request, or `None` for a GET.
     */
    body: Uint8Array | null;
    /**
     * Maximum response size in bytes. Report a longer response as [`Reply::Broken`](super::Reply::Broken).
     */
    most_bytes: number;
}

/**
 * An element of a leaflet's text. Show its text as text, never as markup.
 */
export interface LeafletNode {
    /**
     * The kind, as listed in `docs/leaflet-format.md`.
     */
    kind: "heading" | "paragraph" | "list" | "table" | "box" | "item" | "row" | "cell" | "header-cell" | "text" | "break" | "picture" | "bold" | "italic" | "underline" | "subscript" | "superscript";
    /**
     * The text, a picture's description, or a list item's marker. An empty marker is a bullet.
     */
    text: string;
    /**
     * A heading's level, from 1 to 6.
     */
    level: number;
    /**
     * The number of columns that a cell spans.
     */
    columns: number;
    /**
     * The number of rows that a cell spans.
     */
    rows: number;
    /**
     * The hash of a picture's file. Without it, show the description as a placeholder.
     */
    file: string | null;
    /**
     * The children, in reading order.
     */
    children: LeafletNode[];
}

/**
 * An error with a stable code. If the failed check compared numbers, it also has the expected and actual values.
 */
export interface Problem {
    /**
     * The stable dotted code.
     */
    code: string;
    /**
     * The expected value.
     */
    expected: bigint | null;
    /**
     * The actual value.
     */
    found: bigint | null;
}

/**
 * Details of the client's trust anchor, for display.
 */
export interface AnchorInfo {
    /**
     * The chain's name.
     */
    name: string;
    /**
     * Whether it is a demonstration chain.
     */
    demo: boolean;
    /**
     * The anchor's fingerprint.
     */
    fingerprint: string;
    /**
     * The anchor's height.
     */
    height: bigint;
    /**
     * The time of the anchor's header.
     */
    time_ms: bigint;
}

/**
 * One event in a timeline. It gives only the signer's role, because only member organisations are allowed to see who
 * signed.
 */
export interface Happening {
    /**
     * The event kind, as in `docs/events.md`. Clients display an unknown kind as "other".
     */
    kind: number;
    /**
     * The day of the event, counted from 1970-01-01 UTC.
     */
    day: number;
    /**
     * The numeric code of the role in which the signer acted.
     */
    role: number;
}

/**
 * One interpretation of a scan: the identifiers and data parsed from it.
 */
export interface Reading {
    /**
     * The level of the scanned item: `pack`, `lot`, `product` or `unit`.
     */
    level: "pack" | "lot" | "product" | "unit";
    /**
     * Product codes in the form `<scheme number>:<code>`.
     */
    products: string[];
    /**
     * The serial of a pack.
     */
    serial: string | null;
    /**
     * The 18-digit SSCC of a logistic unit.
     */
    sscc: string | null;
    /**
     * The lot on the pack.
     */
    lot: string | null;
    /**
     * The expiry on the pack.
     */
    expiry_day: number | null;
    /**
     * The names of the corrections that the parser made to the input.
     */
    repairs: string[];
    /**
     * The status of the code's cryptographic suffix (crypto tail): `absent`, `present` or `wrong-length`. Its contents
     * are not verified, so there is no `valid` status.
     */
    crypto_tail: "absent" | "present" | "wrong-length";
    /**
     * The host name, if the scan is a URL. It is untrusted and is never contacted.
     */
    host: string | null;
}

/**
 * The answer about one scan, in the reader's language. Show `headline`, `lines`, and then `question` or `next`.
 */
export interface Assessment {
    /**
     * The colour of the answer.
     */
    tone: Tone;
    /**
     * The message code behind the headline, such as `answer.no-recall` or `state.recalled-lot`.
     */
    code: string;
    /**
     * The answer in one line.
     */
    headline: string;
    /**
     * The cause, and every warning that must be shown with the headline.
     */
    lines: string[];
    /**
     * The step that the person should take.
     */
    next: NextStep | null;
    /**
     * The question on which the answer still depends. The tone is never `ok` while there is one.
     */
    question: OpenQuestion | null;
    /**
     * The replies that the person can still change: other purposes that matter, and the dispensing day.
     */
    alternatives: Choice[];
    /**
     * The proved names of the medicine.
     */
    medicine: Medicine | null;
    /**
     * The scanned item, unless the scan is unreadable or ambiguous.
     */
    item: ScannedItem | null;
    /**
     * The recall that covers this item. `lines` already describes it.
     */
    recall: Recall | null;
    /**
     * The product's recalled batches, if the item's own batch is unknown. `lines` already names them.
     */
    recalledBatches: Recall[];
    /**
     * The purpose that the answer is for.
     */
    purpose: Purpose;
    /**
     * The stable reason codes behind the answer.
     */
    reasons: string[];
    /**
     * The origin of the newest proof behind the answer.
     */
    source: ProofSource;
    /**
     * The time at which a node last proved the answer.
     */
    checkedAt: Timestamp | null;
    /**
     * The time at which an `ok` or `note` answer must be checked again. Warnings do not expire.
     */
    expiresAt: Timestamp | null;
    /**
     * Whether the check is too old to act on a reply, or failed. Always false for a `bad` answer.
     */
    needsRecheck: boolean;
    /**
     * The code with which to check the item again.
     */
    scan: string;
    /**
     * The replies that the answer is based on.
     */
    replies: Replies;
    /**
     * The verified facts, encoded. They are trusted when read back, so store them only on this device.
     */
    facts: string;
}

/**
 * The answer about several scans.
 */
export interface Overview {
    /**
     * The most urgent tone of the answers.
     */
    tone: Tone;
    /**
     * The result in one line.
     */
    headline: string;
    /**
     * Further advice.
     */
    lines: string[];
    /**
     * One answer per scan, in input order.
     */
    answers: Assessment[];
    /**
     * The indices of `answers`, the most urgent first.
     */
    order: number[];
}

/**
 * The caller's policy. Unset limits use the defaults for the purpose.
 */
export interface Policy {
    /**
     * The role of the person who checks the pack: `holder`, `buyer`, `dispenser` or `receiver`.
     */
    purpose: "holder" | "buyer" | "dispenser" | "receiver";
    /**
     * The source of the proof: `online` if it was fetched from a node, or `carried` if a stored proof is used because
     * no node responded.
     */
    mode: "online" | "carried";
    /**
     * Maximum age of a proof from a node, in ms.
     */
    max_age_online_ms?: number | bigint;
    /**
     * Maximum age of a stored proof in `carried` mode, in ms.
     */
    max_age_carried_ms?: number | bigint;
    /**
     * Maximum time a header may be ahead of this device's clock, in ms.
     */
    clock_tolerance_ms?: number | bigint;
}

/**
 * The colour of an answer. The variants are ordered by urgency.
 */
export type Tone = "bad" | "warn" | "cannot-tell" | "unknown" | "note" | "ok";

/**
 * The detailed results behind a verdict. Each aspect that is checked, such as trust or freshness, is called an axis.
 */
export interface Axes {
    /**
     * The trust status of the proof.
     */
    trust: "quorum" | "needs-new-anchor" | "needs-newer-client" | "before-anchor" | "invalid" | "fork" | "not-checked";
    /**
     * The check that failed, if the proof is invalid or could not be verified.
     */
    problem: Problem | null;
    /**
     * The freshness of the proof: `fresh`, `carried` (a stored proof), `stale` or `future`.
     */
    freshness: "fresh" | "carried" | "stale" | "future" | null;
    /**
     * Age of the proof's header in ms. If `freshness` is `future`, this is how far the header is ahead of the clock.
     */
    age_ms: bigint | null;
    /**
     * Height of the proof's header.
     */
    height: bigint | null;
    /**
     * Time of the proof's header, in Unix ms.
     */
    time_ms: bigint | null;
    /**
     * The ledger status of the scanned identifier.
     */
    identifier: "registered" | "absent" | "unknown-product" | "unreadable" | "ambiguous" | "not-proved";
    /**
     * The level of the scanned item: `pack`, `lot`, `product` or `unit`.
     */
    level: "pack" | "unit" | "lot" | "product" | null;
    /**
     * The result of comparing the pack's lot number with the ledger.
     */
    lot: "match" | "mismatch" | "not-on-pack";
    /**
     * The lot on the ledger.
     */
    lot_ledger: string | null;
    /**
     * The result of comparing the pack's expiry date with the ledger.
     */
    expiry: "match" | "mismatch" | "not-on-pack";
    /**
     * The states of the pack and of its enclosing units, lot and product.
     */
    states: States;
    /**
     * The last day on which the pack may be used.
     */
    expiry_day: number | null;
    /**
     * Whether the expiry day has passed.
     */
    expired: boolean | null;
    /**
     * The member that released the lot.
     */
    issuer: Issuer | null;
    /**
     * The day the pack entered its current state.
     */
    since_day: number | null;
    /**
     * The quantity left in the pack.
     */
    quantity_left: number | null;
    /**
     * Number of events in the pack's custody chain.
     */
    events: number | null;
}

/**
 * The details of a published leaflet.
 */
export interface LeafletPublication {
    /**
     * The language and market, which may differ from the requested ones.
     */
    edition: LeafletEdition;
    /**
     * The number of the publication. Each product counts across all its languages.
     */
    version: number;
    /**
     * The latest version with a safety change, or 0. Warn a reader whose last version was lower.
     */
    safety_version: number;
    /**
     * The day of publication.
     */
    day: number;
    /**
     * The publisher's Chinese name.
     */
    publisher_zh: string;
    /**
     * The publisher's English name.
     */
    publisher_en: string;
    /**
     * The numeric code of the publisher's role.
     */
    role: number;
    /**
     * The hash of a photo of the pack.
     */
    photo: string | null;
}

/**
 * The identifiers and dates of a scanned item.
 */
export interface ScannedItem {
    /**
     * A key that is the same for every scan of the item: product or SSCC, serial, and the batch if there is no serial.
     */
    id: string;
    /**
     * The kind of item that the code names.
     */
    kind: ItemKind;
    /**
     * The product, as `<scheme number>:<code>`.
     */
    product: string | null;
    /**
     * The serial number of a pack.
     */
    serial: string | null;
    /**
     * The SSCC of a case or pallet.
     */
    sscc: string | null;
    /**
     * The batch number in the code, or else in the register.
     */
    batch: string | null;
    /**
     * The earliest known expiry date.
     */
    expiryDate: string | null;
    /**
     * Whether the expiry date has passed or is within 30 days.
     */
    expiresSoon: boolean;
    /**
     * The date on which the pack was dispensed.
     */
    dispensedDate: string | null;
}

/**
 * The kind of a recall.
 */
export type RecallKind = "recalled" | "withdrawn" | "reported";

/**
 * The kind of item that a code names.
 */
export type ItemKind = "pack" | "batch" | "product" | "unit";

/**
 * The member that released the lot.
 */
export interface Issuer {
    /**
     * The member's ID.
     */
    member: number;
    /**
     * Its role at release.
     */
    role: number;
    /**
     * The signing key's status when the lot was released and the pack registered: `valid` or `compromised`.
     */
    key_then: "valid" | "compromised";
    /**
     * The release key's status at the time of the proof's header: `valid`, `revoked` or `compromised`.
     */
    key_now: "valid" | "revoked" | "compromised";
    /**
     * The member's current status: `admitted`, `suspended` or `excluded`.
     */
    member_now: "admitted" | "suspended" | "excluded" | null;
}

/**
 * The numeric state codes of a pack and of its enclosing units, lot and product.
 */
export interface States {
    /**
     * The pack's own state.
     */
    pack: number | null;
    /**
     * The worst state among its enclosing units.
     */
    unit: number | null;
    /**
     * The lot's state.
     */
    lot: number | null;
    /**
     * The product's state.
     */
    product: number | null;
    /**
     * The name of the most severe of these states that this client recognises.
     */
    effective: string | null;
}

/**
 * The origin of the newest proof behind an answer.
 */
export type ProofSource = "node" | "batch" | "saved" | "unproved";

/**
 * The person's statements about an item, and what the application knows of it. None of this is proved.
 */
export interface Replies {
    /**
     * The reason for the check. Without it, the answer asks if that matters.
     */
    purpose: Purpose | null;
    /**
     * The dispensing date that the holder confirmed.
     */
    confirmedDate: string | null;
    /**
     * Whether the holder said that they did not get the pack on its dispensing date.
     */
    denied: boolean;
    /**
     * Whether the code was typed into a form.
     */
    typed: boolean;
    /**
     * Whether the person has compared the code with the print on the pack.
     */
    compared: boolean;
    /**
     * Whether the item is one of the person's saved medicines. A buyer has the pack by then.
     */
    saved: boolean;
    /**
     * The barcode of the product that a shop offers. A code of another product is never green.
     */
    expectedProduct: string | null;
    /**
     * The hospital's record of giving the item to this person.
     */
    hospital: HospitalRecord | null;
}

/**
 * The proved details of a medicine. Control characters are replaced. A detail that is not recorded is empty.
 */
export interface Medicine {
    /**
     * The generic name.
     */
    name: string;
    /**
     * The strength, with its unit.
     */
    strength: string;
    /**
     * The dosage form.
     */
    form: string;
    /**
     * The contents of a pack.
     */
    packSize: string;
    /**
     * The marketing authorisation holder.
     */
    manufacturer: string;
    /**
     * Name, strength and pack size in one line.
     */
    label: string;
}

/**
 * The request log of an inquiry, and the results that [`Finding`](super::Finding) has no fields for.
 */
export interface InquiryDetails {
    /**
     * The requests and their outcomes, in the order they were sent.
     */
    attempts: Attempt[];
    /**
     * The codes for the user to choose from, if the ledger does not resolve an ambiguous scan. If some interpretations
     * are registered, only those are listed.
     */
    choices: string[];
    /**
     * The chosen interpretation of each scan, for `Inquiry::settle_many`.
     */
    readings: (Reading | null)[];
    /**
     * The proved product information, for `Inquiry::product`.
     */
    product: ProductInfo | null;
    /**
     * The result of `Inquiry::seller`, unless no node sent a bundle.
     */
    seller: Seller | null;
    /**
     * The result of `Inquiry::contract_value`. That inquiry has one even if no node answered.
     */
    contract_value: ContractValue | null;
}

/**
 * The requests that a check may send.
 */
export type CheckMode = "standard" | "anonymous" | "exact" | "together" | "offline";

/**
 * The result of [`Client::settle_many`].
 */
export interface ManySettled {
    /**
     * One result per scan, in input order.
     */
    settled: Settled[];
    /**
     * For each scanned SSCC, how much of its contents the scans cover.
     */
    contents: Contents[];
}

/**
 * The result of [`Client::verify_bundle`]: a verdict and the parts of the bundle that passed verification.
 */
export interface Opened {
    /**
     * The verdict, based on the proof alone.
     */
    verdict: Verdict;
    /**
     * The product information, if proved.
     */
    product: ProductInfo | null;
    /**
     * The member that released the lot, if proved.
     */
    issuer: MemberInfo | null;
    /**
     * The history by day, if proved to be complete.
     */
    timeline: Happening[] | null;
    /**
     * One error code for each part of the bundle that does not match the proof: `bundle.product-refused`,
     * `bundle.issuer-refused` or `bundle.timeline-refused`.
     */
    refused: string[];
}

/**
 * The result of an inquiry. If `verdict`, `many` and `recalled` are all `None`, no node proved anything.
 */
export interface Finding {
    /**
     * The verdict for a single scan.
     */
    verdict: Verdict | null;
    /**
     * The interpretation of the scan that the verdict applies to, if any.
     */
    reading: Reading | null;
    /**
     * An unambiguous code that parses to exactly `reading`.
     */
    code: string | null;
    /**
     * The verified contents of the bundle.
     */
    opened: Opened | null;
    /**
     * The verdicts for several scans.
     */
    many: Many | null;
    /**
     * The recall of a lot or product.
     */
    recalled: Recalled | null;
    /**
     * The node that supplied the proof, or `None` if the result is based on a stored proof or on the scan alone.
     */
    node: string | null;
    /**
     * The proof behind the result, either from a node or stored earlier.
     */
    proof: Uint8Array | null;
    /**
     * The type of request that was sent to nodes (`bucket`, `exact` or `bundle`), or `carried` if a stored proof was
     * used.
     */
    lookup: "bucket" | "exact" | "bundle" | "carried" | null;
    /**
     * Whether a node proved that the log is append-only.
     */
    history_shown: boolean;
    /**
     * The failed requests, in the order they were sent.
     */
    faults: Fault[];
}

/**
 * The result of applying an update.
 */
export interface Advanced {
    /**
     * The newest trusted height.
     */
    height: bigint;
    /**
     * Whether the new log was proved to extend the old one.
     */
    history_shown: boolean;
    /**
     * Whether the newest trusted header changed.
     */
    newer: boolean;
}

/**
 * The result of checking a ledger contract's public value.
 */
export interface ContractValue {
    /**
     * `present`, `absent` and `no-contract` are proved and current. `not-proved` says nothing about the value.
     */
    status: "present" | "absent" | "no-contract" | "not-proved";
    /**
     * The value, if the status is `present`.
     */
    value: string | null;
    /**
     * The SHA-256 hash of the contract's code in hex, if the status is `present` or `absent`.
     */
    code_hash: string | null;
    /**
     * The member that created the contract, if the status is `present` or `absent`.
     */
    owner: number | null;
    /**
     * Whether the contract's code is frozen, if the status is `present` or `absent`.
     */
    frozen: boolean | null;
    /**
     * The stable reason code, if the status is `not-proved`.
     */
    reason: string | null;
    /**
     * The trust status of the proof.
     */
    trust: Axes["trust"];
    /**
     * The check that failed, if the proof is invalid or could not be verified.
     */
    problem: Problem | null;
    /**
     * The freshness of the proof: `fresh`, `carried` (a stored proof), `stale` or `future`.
     */
    freshness: Axes["freshness"];
    /**
     * Age of the proof's header in ms. If `freshness` is `future`, this is how far the header is ahead of the clock.
     */
    age_ms: bigint | null;
    /**
     * Height of the proof's header.
     */
    height: bigint | null;
    /**
     * Time of the proof's header, in Unix ms.
     */
    time_ms: bigint | null;
}

/**
 * The result of checking one scan.
 */
export interface CheckReport {
    /**
     * The encoded facts.
     */
    facts: string;
    /**
     * The change since the item's earlier facts.
     */
    change: Change | null;
    /**
     * The proof and its source. In the mode `Together` it has no proof.
     */
    finding: Finding;
    /**
     * The verdicts for holder, buyer, dispenser and receiver. Empty if there was nothing to verify.
     */
    verdicts: Verdict[];
    /**
     * The requests for the header and the verdict.
     */
    attempts: Attempt[];
}

/**
 * The result of checking that the seller at a domain is a member that may dispense to patients.
 */
export interface Seller {
    /**
     * Whether the seller was verified. False does not mean that the shop is illegitimate.
     */
    proved: boolean;
    /**
     * The stable reason code, if verification failed.
     */
    reason: string | null;
    /**
     * The trust status of the member's leaf.
     */
    trust: Axes["trust"];
    /**
     * The check that failed, if the proof is invalid or could not be verified.
     */
    problem: Problem | null;
    /**
     * The freshness of the proof: `fresh`, `carried` (a stored proof), `stale` or `future`.
     */
    freshness: Axes["freshness"];
    /**
     * Age of the proof's header in ms. If `freshness` is `future`, this is how far the header is ahead of the clock.
     */
    age_ms: bigint | null;
    /**
     * Height of the proof's header.
     */
    height: bigint | null;
    /**
     * Time of the proof's header, in Unix ms.
     */
    time_ms: bigint | null;
    /**
     * The ID of the member in the proof, if it has a leaf.
     */
    member: number | null;
    /**
     * The member's status: `admitted`, `suspended` or `excluded`.
     */
    state: "admitted" | "suspended" | "excluded" | null;
    /**
     * The numeric codes of the member's roles, in ascending order.
     */
    roles: number[];
    /**
     * The member's information, if it is proved and lists the domain.
     */
    info: MemberInfo | null;
}

/**
 * The result of looking up the leaflet for a pack.
 */
export interface Leaflet {
    /**
     * `published`: this is the pack's leaflet. `none`: the product has no leaflet. `other-batches`: in this language and
     * market, only other batches have one. `unknown-product`: the code is not on the ledger. All four are proved;
     * `not-proved` says nothing.
     */
    status: "published" | "none" | "other-batches" | "unknown-product" | "not-proved";
    /**
     * Whether a node has just proved the status. If not, a saved copy shows only what was current at `time_ms`.
     */
    is_current: boolean;
    /**
     * The stable code of the reason why the result is not current.
     */
    reason: string | null;
    /**
     * Time of the proof's header, in Unix ms.
     */
    time_ms: bigint | null;
    /**
     * The leaflet's details, if the status is `published`.
     */
    publication: LeafletPublication | null;
    /**
     * The leaflet's text, if the status is `published`.
     */
    blocks: LeafletNode[];
    /**
     * Whether some batches have their own leaflet. If no lot was given, another text may apply to the pack.
     */
    varies_by_batch: boolean;
    /**
     * The hashes of the pictures and photos of all batches. Fetch all of them, or nodes can infer the batch.
     */
    pictures: string[];
    /**
     * The languages and markets to choose from.
     */
    editions: LeafletEdition[];
}

/**
 * The result of parsing a scan.
 */
export interface ScanInfo {
    /**
     * The parse outcome: `read` (one interpretation), `ambiguous` or `unreadable`.
     */
    result: "read" | "ambiguous" | "unreadable";
    /**
     * The reason, if unreadable.
     */
    code: string | null;
    /**
     * The possible interpretations of the scan. There are several if it is ambiguous.
     */
    readings: Reading[];
}

/**
 * The result of verifying several scans against one proof.
 */
export interface Many {
    /**
     * One verdict per scan, in input order.
     */
    verdicts: Verdict[];
    /**
     * For each scanned SSCC, how much of its contents the scans cover.
     */
    contents: Contents[];
}

/**
 * The role of the person checking the pack.
 */
export type Purpose = "holder" | "buyer" | "dispenser" | "receiver";

/**
 * The stable name of a reply.
 */
export type ChoiceKind = "yes" | "no" | "holder" | "buyer" | "dispenser" | "receiver" | "reading";

/**
 * The step that a person should take.
 */
export interface NextStep {
    /**
     * The heading.
     */
    title: string;
    /**
     * The instruction.
     */
    text: string;
}

/**
 * The subject of a question.
 */
export type QuestionKind = "purpose" | "date" | "typing" | "reading";

/**
 * The verdict for a possibly ambiguous scan, and the interpretation that it is based on.
 */
export interface Settled {
    /**
     * The verdict for the chosen interpretation.
     */
    verdict: Verdict;
    /**
     * The chosen interpretation of the scan, if any.
     */
    reading: Reading | null;
    /**
     * An unambiguous code whose only interpretation is `reading`. If the scan was typed by hand, look up this code
     * once the user has confirmed it.
     */
    code: string | null;
}

/**
 * The warnings about a leaflet that its own edition does not show.
 */
export interface LeafletAlerts {
    /**
     * The latest safety change for this batch in any language or market, or 0. Warn a reader who last saw a lower one.
     */
    any_safety_version: number;
    /**
     * Whether the publisher is still admitted. Missing if the node did not prove it.
     */
    publisher_admitted: boolean | null;
}


/**
 * One check of any number of scans. It produces the requests to send and evaluates the replies.
 */
export class CheckRun {
    free(): void;
    /**
     * Returns the first requests. The caller has already run `Inquiry.header`.
     */
    begin(client: Client, nodes: string[], now_ms: bigint): Question[];
    /**
     * Returns how much of each scanned case or pallet was scanned too.
     */
    contents(): Contents[];
    /**
     * Returns true once the remaining requests only add names and the details of recalls.
     */
    isDecided(): boolean;
    /**
     * Returns true if the check sends any request.
     */
    needsNodes(): boolean;
    /**
     * Creates a check from `{ items, mode }`.
     */
    constructor(request: any);
    /**
     * Takes one reply per request, in order, and returns the next requests.
     */
    next(client: Client, replies: Reply[], now_ms: bigint): Question[];
    /**
     * Returns one report per item.
     */
    reports(client: Client, now_ms: bigint): CheckReport[];
}

/**
 * A light client. It verifies data from nodes against its trusted state.
 */
export class Client {
    free(): void;
    /**
     * Verifies an update from a node and advances the client to its header.
     */
    advance(update: Uint8Array | number[], now_ms: bigint): Advanced;
    /**
     * Returns details of the trust anchor.
     */
    anchor(): AnchorInfo;
    /**
     * Returns the bucket prefix to request from a node without revealing the pack.
     */
    bucketPrefix(scan: string, bits: number): Uint8Array | undefined;
    /**
     * Returns the fork evidence, if a fork was detected.
     */
    fork(): Uint8Array | undefined;
    /**
     * Returns the newest trusted height.
     */
    height(): bigint;
    /**
     * Returns the log size from which the next update should prove consistency.
     */
    historySize(): bigint;
    /**
     * Returns the client's state, which the caller must save before showing a result.
     */
    memory(): Uint8Array;
    /**
     * Creates a client that trusts `anchor`. Restores the saved state in `memory`, unless it belongs to another anchor.
     */
    constructor(anchor: Uint8Array | number[], memory?: Uint8Array | number[] | null);
    /**
     * Returns an anchor at the newest trusted header, or nothing after a fork.
     */
    renewedAnchor(): Uint8Array | undefined;
    /**
     * Verifies several scans against one proof for all their interpretations.
     */
    settleMany(scans: string[], proof: Uint8Array | number[], now_ms: bigint, policy: Policy): ManySettled;
    /**
     * Verifies a scan against one proof for all its interpretations.
     */
    settle(scan: string, proof: Uint8Array | number[], now_ms: bigint, policy: Policy): Settled;
    /**
     * Verifies one scanned pack against a bucket of its product.
     */
    verifyBucket(scan: string, bucket: Uint8Array | number[], now_ms: bigint, policy: Policy): Verdict;
    /**
     * Verifies the text of a scan against a bundle. Returns the verdict and the bundle's proved parts.
     */
    verifyBundle(scan: string, bundle: Uint8Array | number[], now_ms: bigint, policy: Policy): Opened;
    /**
     * Verifies the public value that a ledger contract has under `key`, or its absence.
     */
    verifyContractValue(contract: number, key: string, proof: Uint8Array | number[], now_ms: bigint, policy: Policy): ContractValue;
    /**
     * Verifies several scans against one proof.
     */
    verifyMany(scans: string[], proof: Uint8Array | number[], now_ms: bigint, policy: Policy): Many;
    /**
     * Verifies a notice that says who recalled or withdrew a lot or product, when and why.
     */
    verifyNotice(product: string, lot: string | null | undefined, notice: Uint8Array | number[], now_ms: bigint): Recalled;
    /**
     * Checks whether disclosed fields match their record on the ledger. Returns nothing if there is no such record.
     */
    verifyRecord(disclosure: Uint8Array | number[], proof: Uint8Array | number[], now_ms: bigint): boolean | undefined;
    /**
     * Checks that the seller at `domain` is allowed to dispense to patients.
     */
    verifySeller(domain: string, bundle: Uint8Array | number[], now_ms: bigint, policy: Policy): Seller;
    /**
     * Verifies the text of a scan against a proof.
     */
    verify(scan: string, proof: Uint8Array | number[], now_ms: bigint, policy: Policy): Verdict;
}

/**
 * A single lookup against untrusted nodes. It produces the requests to send and evaluates the replies.
 */
export class Inquiry {
    free(): void;
    /**
     * Returns the first requests. The nodes are tried in the given order.
     */
    begin(client: Client, nodes: string[], now_ms: bigint): Question[];
    /**
     * Creates an inquiry for one scan. `carried` is an earlier proof to use if no node sends one.
     */
    static check(scan: string, purpose: string, lookup: string, carried?: Uint8Array | number[] | null): Inquiry;
    /**
     * Creates an inquiry for a ledger contract's public value.
     */
    static contractValue(contract: number, key: string): Inquiry;
    /**
     * Returns the request log and the results that `finding` does not have.
     */
    details(): InquiryDetails;
    /**
     * Returns the result. Save the client's state before showing it.
     */
    finding(): Finding;
    /**
     * Creates an inquiry that only moves the client to the newest header.
     */
    static header(): Inquiry;
    /**
     * Returns the warnings about the result of `leaflet`, or null if no list of leaflets was proved.
     */
    leafletAlerts(): LeafletAlerts | null;
    /**
     * Creates an inquiry for a leaflet's picture. The finding's `proof` is the file.
     */
    static leafletPicture(hash: string): Inquiry;
    /**
     * Returns the result of `leaflet`, or null for any other inquiry.
     */
    leafletResult(): Leaflet | null;
    /**
     * Creates an inquiry for the current leaflet of a lot. `saved` is an earlier copy to use if no node proves one.
     */
    static leaflet(product: string, lot: string | null | undefined, language: string, market: string, saved?: Uint8Array | number[] | null): Inquiry;
    /**
     * Takes one reply per request, in order, and returns the next requests. An empty list means the inquiry is
     * finished.
     */
    next(client: Client, replies: Reply[], now_ms: bigint): Question[];
    /**
     * Creates an inquiry for a product's names.
     */
    static product(code: string): Inquiry;
    /**
     * Creates an inquiry for the recall of a lot, or of a whole product if there is no `lot`.
     */
    static recalled(product: string, lot?: string | null): Inquiry;
    /**
     * Creates an inquiry for the seller at a domain.
     */
    static seller(domain: string): Inquiry;
    /**
     * Creates an inquiry for several scans under one proof.
     */
    static settleMany(scans: string[], purpose: string): Inquiry;
}

/**
 * The outcome of an HTTP request.
 */
export class Reply {
    free(): void;
    /**
     * Creates the reply for a complete response with a 2xx status.
     */
    static answered(body: Uint8Array | number[]): Reply;
    /**
     * Creates the reply for a missing or incomplete response.
     */
    static broken(cause: string): Reply;
    /**
     * Creates the reply for an error status. `code` and `bits` are the problem document's `type` and `bits`.
     */
    static refused(status: number, code?: string | null, bits?: number | null): Reply;
}

/**
 * Decides the answer for `{ facts, replies }`.
 */
export function assess(stored: any, locale: { isChinese: boolean; text(code: string, field: string): string | undefined; date(day: number): string }, now_ms: bigint): Assessment;

/**
 * Decides the answers for `{ items: [{ facts, replies }] }`, and sums them up.
 */
export function assessMany(request: any, locale: { isChinese: boolean; text(code: string, field: string): string | undefined; date(day: number): string }, now_ms: bigint): Overview;

/**
 * Verifies fork evidence and returns the block height of the fork.
 */
export function checkFork(fork: Uint8Array | number[]): bigint;

/**
 * Converts a verdict that was saved without facts.
 */
export function importSaved(saved: any): string;

/**
 * Decodes a message from QR code text or a URL fragment.
 */
export function messageFromText(text: string): Uint8Array | undefined;

/**
 * Parses the text of a scan. Repairs typical scanner damage, unless `strict`.
 */
export function parseScan(text: string, strict: boolean): ScanInfo;

/**
 * Decodes a message and encodes it again. This checks only that the bytes are well-formed.
 */
export function readMessage(kind: string, message: Uint8Array | number[]): Uint8Array;

/**
 * Returns the codes to request from a node, one for each possible interpretation of a scan.
 */
export function scanCodes(text: string): string[];

/**
 * Checks an Ed25519 signature by the strict rule that applies to certificates. The public test suites use this to test
 * the shipped build.
 */
export function verifySignature(key: Uint8Array | number[], message: Uint8Array | number[], signature: Uint8Array | number[]): boolean;

export type InitInput = RequestInfo | URL | Response | BufferSource | WebAssembly.Module;

export interface InitOutput {
    readonly memory: WebAssembly.Memory;
    readonly __wbg_checkrun_free: (a: number, b: number) => void;
    readonly __wbg_client_free: (a: number, b: number) => void;
    readonly __wbg_inquiry_free: (a: number, b: number) => void;
    readonly __wbg_reply_free: (a: number, b: number) => void;
    readonly assess: (a: number, b: number, c: number, d: number) => void;
    readonly assessMany: (a: number, b: number, c: number, d: number) => void;
    readonly checkFork: (a: number, b: number, c: number) => void;
    readonly checkrun_begin: (a: number, b: number, c: number, d: number, e: number, f: number) => void;
    readonly checkrun_contents: (a: number, b: number) => void;
    readonly checkrun_isDecided: (a: number) => number;
    readonly checkrun_needsNodes: (a: number) => number;
    readonly checkrun_new: (a: number, b: number) => void;
    readonly checkrun_next: (a: number, b: number, c: number, d: number, e: number, f: number) => void;
    readonly checkrun_reports: (a: number, b: number, c: number, d: number) => void;
    readonly client_advance: (a: number, b: number, c: number, d: number, e: number) => void;
    readonly client_anchor: (a: number, b: number) => void;
    readonly client_bucketPrefix: (a: number, b: number, c: number, d: number, e: number) => void;
    readonly client_fork: (a: number, b: number) => void;
    readonly client_height: (a: number) => number;
    readonly client_historySize: (a: number) => number;
    readonly client_memory: (a: number, b: number) => void;
    readonly client_new: (a: number, b: number, c: number, d: number, e: number) => void;
    readonly client_renewedAnchor: (a: number, b: number) => void;
    readonly client_settle: (a: number, b: number, c: number, d: number, e: number, f: number, g: number, h: number) => void;
    readonly client_settleMany: (a: number, b: number, c: number, d: number, e: number, f: number, g: number, h: number) => void;
    readonly client_verify: (a: number, b: number, c: number, d: number, e: number, f: number, g: number, h: number) => void;
    readonly client_verifyBucket: (a: number, b: number, c: number, d: number, e: number, f: number, g: number, h: number) => void;
    readonly client_verifyBundle: (a: number, b: number, c: number, d: number, e: number, f: number, g: number, h: number) => void;
    readonly client_verifyContractValue: (a: number, b: number, c: number, d: number, e: number, f: number, g: number, h: number, i: number) => void;
    readonly client_verifyMany: (a: number, b: number, c: number, d: number, e: number, f: number, g: number, h: number) => void;
    readonly client_verifyNotice: (a: number, b: number, c: number, d: number, e: number, f: number, g: number, h: number, i: number) => void;
    readonly client_verifyRecord: (a: number, b: number, c: number, d: number, e: number, f: number, g: number) => void;
    readonly client_verifySeller: (a: number, b: number, c: number, d: number, e: number, f: number, g: number, h: number) => void;
    readonly importSaved: (a: number, b: number) => void;
    readonly inquiry_begin: (a: number, b: number, c: number, d: number, e: number, f: number) => void;
    readonly inquiry_check: (a: number, b: number, c: number, d: number, e: number, f: number, g: number, h: number, i: number) => void;
    readonly inquiry_contractValue: (a: number, b: number, c: number) => number;
    readonly inquiry_details: (a: number, b: number) => void;
    readonly inquiry_finding: (a: number, b: number) => void;
    readonly inquiry_header: () => number;
    readonly inquiry_leaflet: (a: number, b: number, c: number, d: number, e: number, f: number, g: number, h: number, i: number, j: number, k: number) => void;
    readonly inquiry_leafletAlerts: (a: number, b: number) => void;
    readonly inquiry_leafletPicture: (a: number, b: number) => number;
    readonly inquiry_leafletResult: (a: number, b: number) => void;
    readonly inquiry_next: (a: number, b: number, c: number, d: number, e: number, f: number) => void;
    readonly inquiry_product: (a: number, b: number) => number;
    readonly inquiry_recalled: (a: number, b: number, c: number, d: number) => number;
    readonly inquiry_seller: (a: number, b: number) => number;
    readonly inquiry_settleMany: (a: number, b: number, c: number, d: number, e: number) => void;
    readonly messageFromText: (a: number, b: number, c: number) => void;
    readonly parseScan: (a: number, b: number, c: number, d: number) => void;
    readonly readMessage: (a: number, b: number, c: number, d: number, e: number) => void;
    readonly reply_answered: (a: number, b: number) => number;
    readonly reply_broken: (a: number, b: number) => number;
    readonly reply_refused: (a: number, b: number, c: number, d: number) => number;
    readonly scanCodes: (a: number, b: number, c: number) => void;
    readonly verifySignature: (a: number, b: number, c: number, d: number, e: number, f: number) => number;
    readonly __wbindgen_export: (a: number) => void;
    readonly __wbindgen_export2: (a: number, b: number) => number;
    readonly __wbindgen_export3: (a: number, b: number, c: number, d: number) => number;
    readonly __wbindgen_export4: (a: number, b: number, c: number) => void;
    readonly __wbindgen_add_to_stack_pointer: (a: number) => number;
}

export type SyncInitInput = BufferSource | WebAssembly.Module;

/**
 * Instantiates the given `module`, which can either be bytes or
 * a precompiled `WebAssembly.Module`.
 *
 * @param {{ module: SyncInitInput }} module - Passing `SyncInitInput` directly is deprecated.
 *
 * @returns {InitOutput}
 */
export function initSync(module: { module: SyncInitInput } | SyncInitInput): InitOutput;

/**
 * If `module_or_path` is {RequestInfo} or {URL}, makes a request and
 * for everything else, calls `WebAssembly.instantiate` directly.
 *
 * @param {{ module_or_path: InitInput | Promise<InitInput> }} module_or_path - Passing `InitInput` directly is deprecated.
 *
 * @returns {Promise<InitOutput>}
 */
export default function __wbg_init (module_or_path?: { module_or_path: InitInput | Promise<InitInput> } | InitInput | Promise<InitInput>): Promise<InitOutput>;
