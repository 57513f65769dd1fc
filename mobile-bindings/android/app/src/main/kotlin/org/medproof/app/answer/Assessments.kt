package org.medproof.app.answer

import org.medproof.Assessment
import org.medproof.Choice
import org.medproof.ChoiceKind
import org.medproof.Overview
import org.medproof.ProofSource
import org.medproof.Reading
import org.medproof.Stored
import org.medproof.StoredAnswer
import org.medproof.Tone
import org.medproof.app.Clock
import org.medproof.app.ReleasedDetails
import org.medproof.app.Words
import org.medproof.app.shown
import org.medproof.assessBatch
import org.medproof.assessLocal
import org.medproof.assessManyLocal
import org.medproof.parseScan
import org.medproof.utcOffsetSeconds

/** Has core assess stored facts in this language, at the current time. */
fun Words.assess(stored: Stored): Assessment = assessLocal(stored.facts, stored.replies, tag, Clock.nowMs().toULong(), utcOffsetSeconds())

/** Has core assess an answer whose code names no batch for the printed one. Throws if the text is no batch number. */
fun Words.assessTyped(answer: Assessment, batch: String): Assessment =
    assessBatch(StoredAnswer(answer.facts, answer.replies), batch, tag, Clock.nowMs().toULong(), utcOffsetSeconds())

/** Has core assess and order several answers. */
fun Words.assessMany(stored: List<Stored>): Overview =
    assessManyLocal(stored.map { StoredAnswer(it.facts, it.replies) }, tag, Clock.nowMs().toULong(), utcOffsetSeconds())

/** The name of the tone's colour and shape. */
val Tone.severity: String get() = name.lowercase().replace('_', '-')

/** True if a node proved the item or its batch in the latest check. */
val Assessment.isFromNode: Boolean get() = source == ProofSource.NODE || source == ProofSource.BATCH

/** The next step as lines for a list, which shows it only with a warning. */
val Assessment.advice: List<String> get() = next?.takeIf { tone <= Tone.WARN }?.run { listOf(title, text) }.orEmpty()

/** True if the choice states why the person checks the item. */
val Choice.isPurpose: Boolean get() = kind in setOf(ChoiceKind.HOLDER, ChoiceKind.BUYER, ChoiceKind.DISPENSER, ChoiceKind.RECEIVER)

/** Returns the medicine's name, or else its number. An unreadable code may be a person's, as on a wristband, so it is not repeated. */
fun Words.nameOf(answer: Assessment, released: ReleasedDetails? = null): String {
    val name = (answer.medicine?.label ?: released?.name(this))?.replace(UNBREAKABLE_SPACE, "\u00A0")
    val product = answer.item?.product?.let { "${this["codeProduct"]} ${shown(it.substringAfter(':'))}" }
    return name ?: product ?: this[if (answer.item?.sscc != null) "codeUnit" else "codeRead"]
}

/** Returns what a scan says literally, or null if it is unreadable or ambiguous. */
fun literalReading(scan: String): Reading? = parseScan(scan, false).takeIf { it.result == "read" }?.readings?.firstOrNull()

/** The space before a unit, and before the last number. */
private val UNBREAKABLE_SPACE = Regex("(?<=[0-9]) (?=\\p{L})| (?=[0-9]+$)")
