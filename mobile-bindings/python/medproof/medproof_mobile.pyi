"""The types of the module that uniffi generates. Written by `write_stub.py`: do not edit.

Times and ages are in ms since 1970 UTC, days are counted from 1970-01-01.
"""

import datetime
import enum
import typing

class InternalError(Exception):
    ...

class Advanced:
    height: int
    history_shown: bool
    newer: bool
    def __init__(self, *, height: int, history_shown: bool, newer: bool) -> None: ...

class AnchorInfo:
    name: str
    demo: bool
    fingerprint: str
    height: int
    time_ms: int
    def __init__(self, *, name: str, demo: bool, fingerprint: str, height: int, time_ms: int) -> None: ...

class Tone(enum.Enum):
    BAD = 0
    WARN = 1
    CANNOT_TELL = 2
    UNKNOWN = 3
    NOTE = 4
    OK = 5

class NextStep:
    title: str
    text: str
    def __init__(self, *, title: str, text: str) -> None: ...

class QuestionKind(enum.Enum):
    PURPOSE = 0
    DATE = 1
    TYPING = 2
    READING = 3

class ChoiceKind(enum.Enum):
    YES = 0
    NO = 1
    HOLDER = 2
    BUYER = 3
    DISPENSER = 4
    RECEIVER = 5
    READING = 6

class Purpose(enum.Enum):
    HOLDER = 0
    BUYER = 1
    DISPENSER = 2
    RECEIVER = 3

class HospitalRecord:
    dispensed_date: str | None
    split: bool
    recall_reason: int | None
    expiry_date: str | None
    unreachable: bool
    def __init__(self, *, dispensed_date: str | None = ..., split: bool = ..., recall_reason: int | None = ..., expiry_date: str | None = ..., unreachable: bool = ...) -> None: ...

class Replies:
    purpose: Purpose | None
    confirmed_date: str | None
    denied: bool
    typed: bool
    compared: bool
    saved: bool
    expected_product: str | None
    hospital: HospitalRecord | None
    def __init__(self, *, purpose: Purpose | None = ..., confirmed_date: str | None = ..., denied: bool = ..., typed: bool = ..., compared: bool = ..., saved: bool = ..., expected_product: str | None = ..., hospital: HospitalRecord | None = ...) -> None: ...

class Choice:
    kind: ChoiceKind
    label: str
    hint: str | None
    replies: Replies
    scan: str | None
    def __init__(self, *, kind: ChoiceKind, label: str, hint: str | None, replies: Replies, scan: str | None) -> None: ...

class OpenQuestion:
    kind: QuestionKind
    text: str
    hints: list[str]
    choices: list[Choice]
    def __init__(self, *, kind: QuestionKind, text: str, hints: list[str], choices: list[Choice]) -> None: ...

class Medicine:
    name: str
    strength: str
    form: str
    pack_size: str
    manufacturer: str
    label: str
    def __init__(self, *, name: str, strength: str, form: str, pack_size: str, manufacturer: str, label: str) -> None: ...

class ItemKind(enum.Enum):
    PACK = 0
    BATCH = 1
    PRODUCT = 2
    UNIT = 3

class ScannedItem:
    id: str
    kind: ItemKind
    product: str | None
    serial: str | None
    sscc: str | None
    batch: str | None
    expiry_date: str | None
    expires_soon: bool
    dispensed_date: str | None
    def __init__(self, *, id: str, kind: ItemKind, product: str | None, serial: str | None, sscc: str | None, batch: str | None, expiry_date: str | None, expires_soon: bool, dispensed_date: str | None) -> None: ...

class RecallKind(enum.Enum):
    RECALLED = 0
    WITHDRAWN = 1
    REPORTED = 2

class Recall:
    kind: RecallKind
    batch: str | None
    cause: str | None
    risk: str | None
    ordered_by: str | None
    date: str | None
    def __init__(self, *, kind: RecallKind, batch: str | None, cause: str | None, risk: str | None, ordered_by: str | None, date: str | None) -> None: ...

class ProofSource(enum.Enum):
    NODE = 0
    BATCH = 1
    SAVED = 2
    UNPROVED = 3

class Assessment:
    tone: Tone
    code: str
    headline: str
    lines: list[str]
    next: NextStep | None
    question: OpenQuestion | None
    alternatives: list[Choice]
    medicine: Medicine | None
    item: ScannedItem | None
    recall: Recall | None
    recalled_batches: list[Recall]
    purpose: Purpose
    reasons: list[str]
    source: ProofSource
    checked_at: datetime.datetime | None
    expires_at: datetime.datetime | None
    needs_recheck: bool
    scan: str
    replies: Replies
    facts: str
    def __init__(self, *, tone: Tone, code: str, headline: str, lines: list[str], next: NextStep | None, question: OpenQuestion | None, alternatives: list[Choice], medicine: Medicine | None, item: ScannedItem | None, recall: Recall | None, recalled_batches: list[Recall], purpose: Purpose, reasons: list[str], source: ProofSource, checked_at: datetime.datetime | None, expires_at: datetime.datetime | None, needs_recheck: bool, scan: str, replies: Replies, facts: str) -> None: ...

class Attempt:
    node: str
    asked: str
    outcome: str
    def __init__(self, *, node: str, asked: str, outcome: str) -> None: ...

class Problem:
    code: str
    expected: int | None
    found: int | None
    def __init__(self, *, code: str, expected: int | None, found: int | None) -> None: ...

class States:
    pack: int | None
    unit: int | None
    lot: int | None
    product: int | None
    effective: str | None
    def __init__(self, *, pack: int | None, unit: int | None, lot: int | None, product: int | None, effective: str | None) -> None: ...

class Issuer:
    member: int
    role: int
    key_then: str
    key_now: str
    member_now: str | None
    def __init__(self, *, member: int, role: int, key_then: str, key_now: str, member_now: str | None) -> None: ...

class Axes:
    trust: str
    problem: Problem | None
    freshness: str | None
    age_ms: int | None
    height: int | None
    time_ms: int | None
    identifier: str
    level: str | None
    lot: str
    lot_ledger: str | None
    expiry: str
    states: States
    expiry_day: int | None
    expired: bool | None
    issuer: Issuer | None
    since_day: int | None
    quantity_left: int | None
    events: int | None
    def __init__(self, *, trust: str, problem: Problem | None, freshness: str | None, age_ms: int | None, height: int | None, time_ms: int | None, identifier: str, level: str | None, lot: str, lot_ledger: str | None, expiry: str, states: States, expiry_day: int | None, expired: bool | None, issuer: Issuer | None, since_day: int | None, quantity_left: int | None, events: int | None) -> None: ...

class CheckItem:
    scan: str
    facts: str | None
    proof: bytes | None
    saved_proof: bytes | None
    known_to: str | None
    def __init__(self, *, scan: str, facts: str | None = ..., proof: bytes | None = ..., saved_proof: bytes | None = ..., known_to: str | None = ...) -> None: ...

class Change(enum.Enum):
    RECALLED = 0
    BLOCKED = 1
    LIFTED = 2

class Verdict:
    overall: str
    reasons: list[str]
    axes: Axes
    def __init__(self, *, overall: str, reasons: list[str], axes: Axes) -> None: ...

class Reading:
    level: str
    products: list[str]
    serial: str | None
    sscc: str | None
    lot: str | None
    expiry_day: int | None
    repairs: list[str]
    crypto_tail: str
    host: str | None
    def __init__(self, *, level: str, products: list[str], serial: str | None, sscc: str | None, lot: str | None, expiry_day: int | None, repairs: list[str], crypto_tail: str, host: str | None) -> None: ...

class ProductInfo:
    name_zh: str
    name_en: str
    holder: str
    form: str
    strength: str
    pack_size: str
    approval_number: str
    atc: str
    min_decicelsius: int | None
    max_decicelsius: int | None
    cumulative_minutes: int | None
    def __init__(self, *, name_zh: str, name_en: str, holder: str, form: str, strength: str, pack_size: str, approval_number: str, atc: str, min_decicelsius: int | None, max_decicelsius: int | None, cumulative_minutes: int | None) -> None: ...

class MemberInfo:
    name_zh: str
    name_en: str
    gln: str
    domains: list[str]
    def __init__(self, *, name_zh: str, name_en: str, gln: str, domains: list[str]) -> None: ...

class Happening:
    kind: int
    day: int
    role: int
    def __init__(self, *, kind: int, day: int, role: int) -> None: ...

class Opened:
    verdict: Verdict
    product: ProductInfo | None
    issuer: MemberInfo | None
    timeline: list[Happening] | None
    refused: list[str]
    def __init__(self, *, verdict: Verdict, product: ProductInfo | None, issuer: MemberInfo | None, timeline: list[Happening] | None, refused: list[str]) -> None: ...

class Contents:
    sscc: str
    generation: int
    children: int
    seen: int
    complete: bool
    def __init__(self, *, sscc: str, generation: int, children: int, seen: int, complete: bool) -> None: ...

class Many:
    verdicts: list[Verdict]
    contents: list[Contents]
    def __init__(self, *, verdicts: list[Verdict], contents: list[Contents]) -> None: ...

class Recalled:
    kind: int
    day: int
    role: int
    severity: int
    reason: int
    sender: MemberInfo | None
    def __init__(self, *, kind: int, day: int, role: int, severity: int, reason: int, sender: MemberInfo | None) -> None: ...

class Fault:
    node: str
    reason: str
    def __init__(self, *, node: str, reason: str) -> None: ...

class Finding:
    verdict: Verdict | None
    reading: Reading | None
    code: str | None
    opened: Opened | None
    many: Many | None
    recalled: Recalled | None
    node: str | None
    proof: bytes | None
    lookup: str | None
    history_shown: bool
    faults: list[Fault]
    def __init__(self, *, verdict: Verdict | None, reading: Reading | None, code: str | None, opened: Opened | None, many: Many | None, recalled: Recalled | None, node: str | None, proof: bytes | None, lookup: str | None, history_shown: bool, faults: list[Fault]) -> None: ...

class CheckReport:
    facts: str
    change: Change | None
    finding: Finding
    verdicts: list[Verdict]
    attempts: list[Attempt]
    def __init__(self, *, facts: str, change: Change | None, finding: Finding, verdicts: list[Verdict], attempts: list[Attempt]) -> None: ...

class ContractValue:
    status: str
    value: str | None
    code_hash: str | None
    owner: int | None
    frozen: bool | None
    reason: str | None
    trust: str
    problem: Problem | None
    freshness: str | None
    age_ms: int | None
    height: int | None
    time_ms: int | None
    def __init__(self, *, status: str, value: str | None, code_hash: str | None, owner: int | None, frozen: bool | None, reason: str | None, trust: str, problem: Problem | None, freshness: str | None, age_ms: int | None, height: int | None, time_ms: int | None) -> None: ...

class Seller:
    proved: bool
    reason: str | None
    trust: str
    problem: Problem | None
    freshness: str | None
    age_ms: int | None
    height: int | None
    time_ms: int | None
    member: int | None
    state: str | None
    roles: list[int]
    info: MemberInfo | None
    def __init__(self, *, proved: bool, reason: str | None, trust: str, problem: Problem | None, freshness: str | None, age_ms: int | None, height: int | None, time_ms: int | None, member: int | None, state: str | None, roles: list[int], info: MemberInfo | None) -> None: ...

class InquiryDetails:
    attempts: list[Attempt]
    choices: list[str]
    readings: list[typing.Optional[Reading]]
    product: ProductInfo | None
    seller: Seller | None
    contract_value: ContractValue | None
    def __init__(self, *, attempts: list[Attempt], choices: list[str], readings: list[typing.Optional[Reading]], product: ProductInfo | None, seller: Seller | None, contract_value: ContractValue | None) -> None: ...

class LeafletEdition:
    language: str
    market: str
    def __init__(self, *, language: str, market: str) -> None: ...

class LeafletPublication:
    edition: LeafletEdition
    version: int
    safety_version: int
    day: int
    publisher_zh: str
    publisher_en: str
    role: int
    photo: str | None
    def __init__(self, *, edition: LeafletEdition, version: int, safety_version: int, day: int, publisher_zh: str, publisher_en: str, role: int, photo: str | None) -> None: ...

class LeafletNode:
    kind: str
    text: str
    level: int
    columns: int
    rows: int
    file: str | None
    children: list[LeafletNode]
    def __init__(self, *, kind: str, text: str, level: int, columns: int, rows: int, file: str | None, children: list[LeafletNode]) -> None: ...

class Leaflet:
    status: str
    is_current: bool
    reason: str | None
    time_ms: int | None
    publication: LeafletPublication | None
    blocks: list[LeafletNode]
    varies_by_batch: bool
    pictures: list[str]
    editions: list[LeafletEdition]
    def __init__(self, *, status: str, is_current: bool, reason: str | None, time_ms: int | None, publication: LeafletPublication | None, blocks: list[LeafletNode], varies_by_batch: bool, pictures: list[str], editions: list[LeafletEdition]) -> None: ...

class LeafletAlerts:
    any_safety_version: int
    publisher_admitted: bool | None
    def __init__(self, *, any_safety_version: int, publisher_admitted: bool | None) -> None: ...

class ListedMedicine:
    tone: Tone
    label: str
    manufacturer: str
    lines: list[str]
    def __init__(self, *, tone: Tone, label: str, manufacturer: str, lines: list[str]) -> None: ...

class Settled:
    verdict: Verdict
    reading: Reading | None
    code: str | None
    def __init__(self, *, verdict: Verdict, reading: Reading | None, code: str | None) -> None: ...

class ManySettled:
    settled: list[Settled]
    contents: list[Contents]
    def __init__(self, *, settled: list[Settled], contents: list[Contents]) -> None: ...

class Overview:
    tone: Tone
    headline: str
    lines: list[str]
    answers: list[Assessment]
    order: list[int]
    def __init__(self, *, tone: Tone, headline: str, lines: list[str], answers: list[Assessment], order: list[int]) -> None: ...

class Mode(enum.Enum):
    ONLINE = 0
    CARRIED = 1

class Policy:
    purpose: Purpose
    mode: Mode
    max_age_online_ms: int | None
    max_age_carried_ms: int | None
    clock_tolerance_ms: int | None
    def __init__(self, *, purpose: Purpose, mode: Mode, max_age_online_ms: int | None = ..., max_age_carried_ms: int | None = ..., clock_tolerance_ms: int | None = ...) -> None: ...

class Question:
    node: str
    url: str
    body: bytes | None
    most_bytes: int
    def __init__(self, *, node: str, url: str, body: bytes | None, most_bytes: int) -> None: ...

class RecallCause(enum.Enum):
    QUALITY = 0
    CONTAMINATED = 1
    CONTENTS = 2
    LABEL = 3
    DAMAGED = 4
    STORAGE = 5
    FALSIFIED = 6
    SIDE_EFFECTS = 7

class RecallRisk(enum.Enum):
    SERIOUS = 0
    TEMPORARY = 1
    UNLIKELY = 2

class RecallGrounds:
    cause: RecallCause | None
    risk: RecallRisk | None
    def __init__(self, *, cause: RecallCause | None, risk: RecallRisk | None) -> None: ...

class RecallSearch:
    tone: Tone
    code: str
    headline: str
    lines: list[str]
    next: NextStep
    medicines: list[ListedMedicine]
    total: int
    def __init__(self, *, tone: Tone, code: str, headline: str, lines: list[str], next: NextStep, medicines: list[ListedMedicine], total: int) -> None: ...

class SavedVerdict:
    scan: str
    overall: str
    reasons: list[str]
    lot: str | None
    expiry_day: int | None
    dispensed_day: int | None
    time_ms: int | None
    def __init__(self, *, scan: str, overall: str, reasons: list[str], lot: str | None, expiry_day: int | None, dispensed_day: int | None, time_ms: int | None) -> None: ...

class ScanInfo:
    result: str
    code: str | None
    readings: list[Reading]
    def __init__(self, *, result: str, code: str | None, readings: list[Reading]) -> None: ...

class StoredAnswer:
    facts: str
    replies: Replies
    def __init__(self, *, facts: str, replies: Replies) -> None: ...

class CheckMode(enum.Enum):
    STANDARD = 0
    ANONYMOUS = 1
    EXACT = 2
    TOGETHER = 3
    OFFLINE = 4

class ClientError(Exception):
    code: str
    Malformed: type[_Malformed]
    Untrusted: type[_Untrusted]
class _Malformed(ClientError):
    code: str
    def __init__(self, code: str) -> None: ...
class _Untrusted(ClientError):
    code: str
    expected: int | None
    found: int | None
    def __init__(self, code: str, expected: int | None, found: int | None) -> None: ...

class Reply:
    ANSWERED: type[_Answered]
    REFUSED: type[_Refused]
    BROKEN: type[_Broken]
class _Answered(Reply):
    body: bytes
    def __init__(self, body: bytes) -> None: ...
class _Refused(Reply):
    status: int
    code: str | None
    bits: int | None
    def __init__(self, status: int, code: str | None, bits: int | None) -> None: ...
class _Broken(Reply):
    cause: str
    def __init__(self, cause: str) -> None: ...

class CheckRunProtocol(typing.Protocol):
    ...

class CheckRun(CheckRunProtocol):
    def __init__(self, client: Client, items: list[CheckItem], mode: CheckMode) -> None: ...
    def begin(self, nodes: list[str], order: list[str], now_ms: int) -> list[Question]: ...
    def contents(self) -> list[Contents]: ...
    def is_decided(self) -> bool: ...
    def next(self, replies: list[Reply], now_ms: int) -> list[Question]: ...
    def reports(self) -> list[CheckReport]: ...

class ClientProtocol(typing.Protocol):
    ...

class Client(ClientProtocol):
    def __init__(self, anchor: bytes) -> None: ...
    @classmethod
    def resume(cls, anchor: bytes, memory: bytes) -> Client: ...
    def advance(self, update: bytes, now_ms: int) -> Advanced: ...
    def anchor(self) -> AnchorInfo: ...
    def bucket_prefix(self, scan: str, bits: int) -> bytes | None: ...
    def fork(self) -> bytes | None: ...
    def height(self) -> int: ...
    def history_size(self) -> int: ...
    def memory(self) -> bytes: ...
    def renewed_anchor(self) -> bytes | None: ...
    def settle(self, scan: str, proof: bytes, now_ms: int, policy: Policy) -> Settled: ...
    def settle_many(self, scans: list[str], proof: bytes, now_ms: int, policy: Policy) -> ManySettled: ...
    def verify(self, scan: str, proof: bytes, now_ms: int, policy: Policy) -> Verdict: ...
    def verify_bucket(self, scan: str, bucket: bytes, now_ms: int, policy: Policy) -> Verdict: ...
    def verify_bundle(self, scan: str, bundle: bytes, now_ms: int, policy: Policy) -> Opened: ...
    def verify_contract_value(self, contract: int, key: str, proof: bytes, now_ms: int, policy: Policy) -> ContractValue: ...
    def verify_many(self, scans: list[str], proof: bytes, now_ms: int, policy: Policy) -> Many: ...
    def verify_notice(self, product: str, lot: str | None, notice: bytes, now_ms: int) -> Recalled: ...
    def verify_record(self, disclosure: bytes, proof: bytes, now_ms: int) -> bool | None: ...
    def verify_seller(self, domain: str, bundle: bytes, now_ms: int, policy: Policy) -> Seller: ...

class InquiryProtocol(typing.Protocol):
    ...

class Inquiry(InquiryProtocol):
    @classmethod
    def check(cls, client: Client, scan: str, purpose: Purpose, lookup: str, carried: bytes | None) -> Inquiry: ...
    @classmethod
    def check_carried(cls, client: Client, scan: str, purpose: Purpose, proof: bytes) -> Inquiry: ...
    @classmethod
    def check_many(cls, client: Client, scans: list[str], purpose: Purpose) -> Inquiry: ...
    @classmethod
    def contract_value(cls, client: Client, contract: int, key: str) -> Inquiry: ...
    @classmethod
    def header(cls, client: Client) -> Inquiry: ...
    @classmethod
    def leaflet(cls, client: Client, product: str, lot: str | None, language: str, market: str, saved: bytes | None) -> Inquiry: ...
    @classmethod
    def leaflet_picture(cls, client: Client, hash: str) -> Inquiry: ...
    @classmethod
    def product(cls, client: Client, code: str) -> Inquiry: ...
    @classmethod
    def recalled(cls, client: Client, product: str, lot: str | None) -> Inquiry: ...
    @classmethod
    def seller(cls, client: Client, domain: str) -> Inquiry: ...
    @classmethod
    def settle_many(cls, client: Client, scans: list[str], purpose: Purpose) -> Inquiry: ...
    def __init__(self, *args: object, **kwargs: object) -> None: ...
    def begin(self, nodes: list[str], order: list[str], now_ms: int) -> list[Question]: ...
    def details(self) -> InquiryDetails: ...
    def finding(self) -> Finding: ...
    def leaflet_alerts(self) -> LeafletAlerts | None: ...
    def leaflet_result(self) -> Leaflet | None: ...
    def memory(self) -> bytes | None: ...
    def next(self, replies: list[Reply], now_ms: int) -> list[Question]: ...

def assess(facts: str, replies: Replies, language: str, now_ms: int) -> Assessment: ...
def assess_batch(stored: StoredAnswer, batch: str, language: str, now_ms: int, utc_offset_seconds: int) -> Assessment: ...
def assess_local(facts: str, replies: Replies, language: str, now_ms: int, utc_offset_seconds: int) -> Assessment: ...
def assess_many(stored: list[StoredAnswer], language: str, now_ms: int) -> Overview: ...
def assess_many_local(stored: list[StoredAnswer], language: str, now_ms: int, utc_offset_seconds: int) -> Overview: ...
def chain_key(anchor: bytes) -> str: ...
def check_fork(fork: bytes) -> int: ...
def error_advice(code: str, language: str) -> str: ...
def import_saved(saved: SavedVerdict) -> str: ...
def message_from_text(carried: str) -> bytes | None: ...
def parse_scan(text: str, strict: bool) -> ScanInfo: ...
def read_message(kind: str, message: bytes) -> bytes: ...
def recall_grounds(stored: StoredAnswer, batch: str | None) -> RecallGrounds: ...
def scan_codes(text: str) -> list[str]: ...
def search_recalls(client: Client, name: str, batch: str, limit: int, language: str, now_ms: int, utc_offset_seconds: int) -> RecallSearch: ...
def with_later_warnings(client: Client, facts: str, now_ms: int) -> str: ...
