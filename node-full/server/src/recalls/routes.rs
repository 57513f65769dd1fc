//! Endpoints for recalls and withdrawals.

use crate::{
    access::StaffRole::{Auditor, GoodsIn, Machine, Nurse, Patient, Pharmacist, Qa, Records, Regulator},
    http::{handler::on, route::Route},
    recalls::handlers::{self, letters},
};
use medproof_ledger::backup_health::BackupScope;
use medproof_pharmacy::{
    domain::medicines::types::synonyms::{MedicineSynonym, MedicineSynonyms},
    domain::restrictions::letters::types::{LetterAmendment, NewRecallLetter, RecallLetter},
    domain::restrictions::types::{
        BatchReference, LiftNoticeRequest, NewStockNotice, StockNoticeList, StockNoticeResult,
    },
    workflows::recalls::types::{
        NewRestriction, RecallImpact, RecordedRestriction, RestrictionList,
        entries::{EndListedNotice, ListedNotices},
        letters::{LetterDetails, LetterList, LetterPreview, LetterTable},
        progress::{RecallEnding, RecallProgress},
        recipients::RecipientList,
        reports::{FindingsRequest, HospitalFindings, ReportedRecalls},
    },
};
use medproof_platform::{
    permission::{
        ALL_STAFF, ENTER_NOTICE, HANDLE_LETTERS, LINK_CODES, RECORDERS, REGULATE, SUPPLY_CHAIN, WRITE_RECORDS,
    },
    submit::types::LedgerReceipt,
};
use medproof_rules::body::number;

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/recalls", |method| on(method, handlers::list))
        .summary("Lists the recalls and withdrawals in force")
        .staff(ALL_STAFF)
        .returns::<RestrictionList>(),
    Route::post("/v1/recalls", |method| on(method, handlers::restrict))
        .summary("Recalls, withdraws or holds a lot or product, or lifts such a measure")
        .allow_event(number::LOT_RECALL)
        .await_backup(BackupScope::Changes)
        .body::<NewRestriction>()
        .returns::<RecordedRestriction>(),
    Route::get("/v1/recalls/impact", |method| on(method, handlers::impact))
        .summary("Returns how many packs of a lot each member holds")
        .staff(&[Pharmacist, GoodsIn, Qa, Auditor, Regulator, Machine])
        .returns::<RecallImpact>(),
    Route::get("/v1/recalls/progress", |method| on(method, handlers::progress))
        .summary("Returns the progress of a recall for each holder")
        .staff(&[Pharmacist, GoodsIn, Qa, Auditor, Regulator, Machine])
        .returns::<RecallProgress>(),
    Route::post("/v1/recalls/complete", |method| on(method, handlers::complete))
        .summary("Declares the member's work on a recall complete")
        .staff(&[Pharmacist, Qa])
        .members(SUPPLY_CHAIN)
        .body::<RecallEnding>()
        .returns::<RecallProgress>(),
    Route::post("/v1/recalls/close", |method| on(method, handlers::close))
        .summary("Closes a recall for all members, and keeps its goods blocked")
        .allow(REGULATE)
        .body::<RecallEnding>()
        .returns::<RecallProgress>(),
    Route::get("/v1/recalls/letters", |method| on(method, letters::list))
        .summary("Lists the member's recall letters, newest first")
        .staff(ALL_STAFF)
        .returns::<LetterList>(),
    Route::post("/v1/recalls/letters", |method| on(method, letters::enter))
        .summary("Enters a recall letter with many medicines and batches")
        .allow(HANDLE_LETTERS)
        .await_backup(BackupScope::Changes)
        .body::<NewRecallLetter>()
        .returns::<RecallLetter>(),
    Route::post("/v1/recalls/preview", |method| on(method, letters::preview))
        .summary("Shows how a recall letter is read and what it matches, and records nothing")
        .allow(HANDLE_LETTERS)
        .read_only()
        .body::<NewRecallLetter>()
        .returns::<LetterPreview>(),
    Route::post("/v1/recalls/table", |method| on(method, letters::read_table))
        .summary("Reads the lines of a recall letter from a workbook or a text table")
        .allow(HANDLE_LETTERS)
        .read_only()
        .accepts(&["application/octet-stream"])
        .returns::<LetterTable>(),
    Route::get("/v1/recalls/letters/{id}", |method| on(method, letters::show))
        .summary("Returns a recall letter with its stock and its numbers of patients")
        .staff(ALL_STAFF)
        .returns::<LetterDetails>(),
    Route::post("/v1/recalls/letters/{id}/amend", |method| on(method, letters::amend))
        .summary("Extends a recall letter, raises its class, or decides about a similar product")
        .allow(HANDLE_LETTERS)
        .await_backup(BackupScope::Changes)
        .body::<LetterAmendment>()
        .returns::<RecallLetter>(),
    Route::post("/v1/recalls/letters/{id}/close", |method| on(method, letters::close))
        .summary("Finishes the work on a recall letter, and keeps its goods blocked")
        .allow(HANDLE_LETTERS)
        .body::<LiftNoticeRequest>()
        .returns::<RecallLetter>(),
    Route::post("/v1/recalls/letters/{id}/lift", |method| on(method, letters::lift))
        .summary("Lifts a recall letter and releases its goods")
        .staff(&[Qa, Regulator])
        .body::<LiftNoticeRequest>()
        .returns::<RecallLetter>(),
    Route::get("/v1/recalls/recipients", |method| on(method, letters::recipients))
        .summary("Lists the patients of a recall letter, a batch, a product or a temperature alert")
        .allow(WRITE_RECORDS)
        .returns::<RecipientList>(),
    Route::get("/v1/recalls/synonyms", |method| on(method, handlers::list_synonyms))
        .summary("Lists the generic names of the brands and abbreviations in patients' records")
        .staff(ALL_STAFF)
        .returns::<MedicineSynonyms>(),
    Route::post("/v1/recalls/synonyms", |method| on(method, handlers::set_synonym))
        .summary("Gives a brand or abbreviation in patients' records its generic name")
        .allow(LINK_CODES)
        .body::<MedicineSynonym>()
        .returns::<MedicineSynonym>(),
    Route::get("/v1/recalls/notices", |method| on(method, handlers::list_notices))
        .summary("Lists the member's own recall notices, newest first")
        .staff(ALL_STAFF)
        .returns::<StockNoticeList>(),
    Route::post("/v1/recalls/notices", |method| on(method, handlers::enter_notice))
        .summary("Enters a recall notice, which blocks and quarantines the member's own stock")
        .allow(ENTER_NOTICE)
        .await_backup(BackupScope::Changes)
        .body::<NewStockNotice>()
        .returns::<StockNoticeResult>(),
    Route::post("/v1/recalls/notices/{id}/lift", |method| on(method, handlers::lift_notice))
        .summary("Lifts a recall notice and releases its packs")
        .staff(&[Qa])
        .members(RECORDERS)
        .body::<LiftNoticeRequest>()
        .returns::<StockNoticeResult>(),
    Route::get("/v1/recalls/reports", |method| on(method, handlers::reports))
        .summary("Lists the recalls that hospitals have reported")
        .staff(ALL_STAFF)
        .returns::<ReportedRecalls>(),
    Route::post("/v1/recalls/reports/dismiss", |method| on(method, handlers::dismiss))
        .summary("Dismisses hospitals' reports of a recall")
        .allow(REGULATE)
        .body::<BatchReference>()
        .returns::<LedgerReceipt>(),
    Route::get("/v1/recalls/listed", |method| on(method, handlers::listed))
        .summary("Lists the notices that only the safety list has")
        .staff(ALL_STAFF)
        .returns::<ListedNotices>(),
    Route::post("/v1/recalls/listed/end", |method| on(method, handlers::end_listed))
        .summary("Dismisses or lifts a notice in the safety list")
        .allow(REGULATE)
        .body::<EndListedNotice>()
        .returns::<LedgerReceipt>(),
    Route::post("/v1/lots/distinct", |method| on(method, handlers::declare_distinct))
        .summary("Declares that a batch is not the restricted one with a similar number")
        .allow(LINK_CODES)
        .body::<BatchReference>()
        .returns::<BatchReference>(),
    Route::post("/v1/my/batches", |method| on(method, handlers::findings))
        .summary("Returns the hospital's own recalls and expiry dates for a patient's batches")
        .staff(&[Patient, Nurse, Pharmacist, Records, Machine])
        .read_only()
        .body::<FindingsRequest>()
        .returns::<HospitalFindings>(),
];
