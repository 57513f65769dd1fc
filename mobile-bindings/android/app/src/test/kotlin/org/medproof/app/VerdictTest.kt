package org.medproof.app

import android.widget.EditText
import org.junit.Assert.assertEquals
import org.junit.Assert.assertFalse
import org.junit.Assert.assertNull
import org.junit.Assert.assertTrue
import org.junit.Before
import org.junit.Test
import org.junit.runner.RunWith
import org.medproof.LookupPolicy
import org.medproof.Outcome
import org.medproof.Purpose
import org.medproof.Replies
import org.medproof.Tone
import org.medproof.app.answer.assess
import org.medproof.app.screens.Answer
import org.robolectric.RobolectricTestRunner
import org.robolectric.RuntimeEnvironment
import org.robolectric.annotation.Config
import org.robolectric.annotation.GraphicsMode
import java.time.Duration

/** The answer about one pack: its first screen, its questions, and when it may be green. */
@RunWith(RobolectricTestRunner::class)
@GraphicsMode(GraphicsMode.Mode.NATIVE)
@Config(sdk = [26, 35], qualifiers = "w390dp-h844dp-xhdpi")
class VerdictTest {
    private val app = RuntimeEnvironment.getApplication()
    private val good = Demonstration.scan("ok")
    private val dispensed = Demonstration.scan("dispensed")

    @Before
    fun begin(): Unit = Medproof.use(null)

    @Test
    fun everyOutcomeFitsTheFirstScreenInEnglish() = checkEveryOutcome(Words("en"))

    @Test
    @Config(qualifiers = "zh-rCN-w390dp-h844dp-xhdpi")
    fun everyOutcomeFitsTheFirstScreenInChinese() = checkEveryOutcome(Words("zh"))

    @Test
    fun oneProofGivesTheVerdictOfASeparateCheckForEachPurpose() {
        val medproof = Medproof.of(app).library.checker
        for (scan in Demonstration.outcomes.map { it.scan }) {
            val separate = Purpose.entries.map { (medproof.check(scan, it) as Outcome.Answered).verdict.run { overall to reasons } }
            for (lookup in listOf(LookupPolicy.BUCKET, LookupPolicy.EXACT, LookupPolicy.BUNDLE)) {
                val holder = medproof.check(scan, Purpose.HOLDER, lookup = lookup) as Outcome.Answered
                assertEquals(separate, Purpose.entries.map { medproof.rejudge(scan, it, holder).verdict.run { overall to reasons } })
            }
        }
    }

    @Test
    fun aDispensedPackIsGreenOnlyAfterItsDayIsConfirmed(): Unit = Person().use { person ->
        person.enter(dispensed)
        assertTrue(person.seesWithoutScrolling("Did you get this around"))
        assertEquals("note", person.tone)
        person.picture("day-question")
        person.press("Save to My medicines")
        person.press("MedProof")
        person.press("My medicines (1)")
        person.sees("Open it to answer")
        assertFalse(person.seesGreen())
        person.press("Open")
        person.press("Yes")
        assertEquals("ok", person.tone)
        person.picture("day-confirmed")
        person.activity.back()
        person.until("green") { person.seesGreen() }
        person.activity.go(Answer(Pack(dispensed)))
        person.until("green without a question") { person.tone == "ok" }
    }

    @Test
    fun aReplyOnAScreenThatWasLeftOpenChecksAgain(): Unit = Person().use { person ->
        person.enter(dispensed)
        person.sees("Did you get this around")
        person.waitFor(Duration.ofHours(1))
        Demonstration.withoutConnection()
        person.press("Yes")
        person.sees("Could not be checked just now")
        assertFalse(person.seesGreen())
    }

    @Test
    fun aDeniedDayStaysRedUntilItIsRetracted(): Unit = Person().use { person ->
        person.enter(dispensed)
        person.press("No")
        person.sees(COPY)
        person.picture("denied")
        person.press("Check again")
        person.sees(COPY)
        person.loseProcess()
        person.enter(dispensed)
        person.sees(COPY)
        person.press("Save to My medicines")
        person.press("MedProof")
        person.press("Packs in My medicines that must not be used (1)")
        person.until("the end of the check") { "Checking…" !in person.text }
        person.sees(COPY)
        assertFalse(person.seesGreen())
        assertNull(Cabinet(app).all().single().news)
        person.press("Open")
        person.press("I did get it then")
        assertEquals("ok", person.tone)
        assertFalse(Cabinet(app).all().single().stored.replies.denied)
    }

    @Test
    fun aDeniedDayIsRedWithoutAConnection(): Unit = Person().use { person ->
        person.enter(dispensed)
        person.press("No")
        Demonstration.withoutConnection()
        person.press("Check again")
        person.sees(COPY)
    }

    @Test
    fun aSavedProofDoesNotVouchForAnotherBatchOrExpiryDate(): Unit = Person().use { person ->
        person.activity.go(Answer(Pack(good, Replies(Purpose.DISPENSER))))
        person.press("Save to My medicines")
        val wrong = mapOf(good.replace("D0003", "D0004") to "Batch", good.dropLast(6) + "350101" to "Expiry date")
        for (isOnline in listOf(true, false)) {
            if (!isOnline) Demonstration.withoutConnection()
            for ((scan, field) in wrong) {
                person.activity.go(Answer(Pack(scan)))
                person.sees("$field does not match. Do not take this pack.")
                assertEquals("bad", person.tone)
                val kept = Words("en").assess(Cabinet(app).all().single().stored)
                assertTrue("the kept pack is another box", kept.tone > Tone.WARN && kept.item?.batch == "D0003")
            }
        }
    }

    @Test
    fun aTypedMismatchIsComparedFirstAndThenJudgedAsAScan(): Unit = Person().use { person ->
        person.typeFields(good, "DO003")
        person.sees("Check what you typed")
        person.sees("with other details than you typed")
        assertEquals("warn", person.tone)
        person.press("Yes, exactly")
        person.sees("Batch does not match. Do not take this pack.")
    }

    @Test
    fun aTypedPackThatIsRecalledOrExpiredIsRedAtOnce() {
        for ((name, cause) in mapOf("recalled" to "Recalled", "expired" to "Expired")) {
            Person().use { person ->
                person.typeFields(Demonstration.scan(name), "DO003")
                person.sees("$cause. Do not take this pack.")
                assertEquals("bad", person.tone)
            }
        }
    }

    @Test
    fun aPrintedDateThatHasPassedIsRedWithoutARegistration(): Unit = Person().use { person ->
        person.enter(Demonstration.scan("unknown_product") + "\u001D17200101")
        person.sees("Expired. Do not take this pack.")
        assertEquals("bad", person.tone)
    }

    @Test
    fun theJourneyIsFetchedOnRequestAndToldInEverydayWords(): Unit = Person().use { person ->
        person.enter(dispensed)
        person.press("Where it has been")
        person.sees("the server must learn which pack")
        person.press("Show its journey")
        person.sees("Given to a patient")
        person.sees("Manufacturer · ")
        assertTrue(person.all(JourneyStop::class.java).size > 2)
        person.canUseAll()
        person.picture("journey")
    }

    @Test
    fun aSeparatorInAFieldIsShownAsASymbolAndKept(): Unit = Person().use { person ->
        person.press("Type the code")
        person.type("Product code", good)
        assertTrue(person.seesWithoutScrolling("Product code"))
        assertEquals(good.replace('\u001D', '␝'), person.all(EditText::class.java).first().layout.text.toString())
        assertEquals(good, person.typed("Product code"))
    }

    private fun checkEveryOutcome(words: Words) {
        for (stated in Demonstration.outcomes) {
            Person().use { person ->
                person.enter(stated.scan, words)
                person.sees(words["proofChecked"].substringAfter("{time}").ifEmpty { "Proof checked on this device" })
                val cause = CAUSES[stated.name]?.let { words.say("answer.cause.$it").title }
                val asksPurpose = person.text.any { words.say("answer.reply.buyer").title in it }
                assertEquals(stated.name, stated.name in setOf("ok", "dispensed"), asksPurpose)
                val first = if (asksPurpose) {
                    words.say("answer.reply.buyer").detail
                } else {
                    cause
                        ?: words.say(FIRST_HEADLINES.getValue(stated.name)).title
                }
                person.checkFirstScreen(words, stated, first, "first")
                if (asksPurpose) assertEquals("note", person.tone)
                if (asksPurpose || stated.name == "in_transit") {
                    if (stated.purpose >
                        Purpose.BUYER
                    ) {
                        person.press(words[if (asksPurpose) "app.atWork" else "app.purposeChosen", "purpose" to ""])
                    }
                    person.press(words.say("answer.reply.${stated.purpose.name.lowercase()}").title)
                    person.checkFirstScreen(words, stated, cause ?: words.say("answer.no-recall").title, "chosen")
                }
                assertEquals(stated.name, stated.overall.replace("do-not-use", "bad"), person.tone)
                if (stated.name == "recalled") assertTrue(person.seesWithoutScrolling(words.say("recall.severity.1").title))
                person.press(words["how"])
                for (reason in stated.reasons) person.sees(words.say(reason).title)
                person.canUseAll()
            }
        }
    }

    /** The medicine, the cause and the next step fit. A known medicine comes first. */
    private fun Person.checkFirstScreen(words: Words, stated: Demonstration.Stated, expected: String, step: String) {
        val medicine = if (stated.overall == "unknown") {
            words["codeProduct"]
        } else if (words.tag == "en") {
            "pack of"
        } else {
            "/盒"
        }
        sees(medicine)
        if (stated.name == "recalled") sees(words.say("recall.severity.1").title)
        picture("answer-${words.tag}-${stated.name}-$step")
        assertTrue(stated.name, seesWithoutScrolling(expected))
        assertTrue(stated.name, seesWithoutScrolling(medicine))
        val steps = listOf("pharmacist", "next", "ask.purpose", "reply.yes").map { words.say("answer.$it").title }
        assertTrue(stated.name, seesWithoutScrolling(text.first { it in steps }))
        val isNameFirst = text.indexOfFirst { medicine in it } < text.indexOfFirst { expected in it }
        assertEquals(stated.name, stated.overall != "unknown", isNameFirst)
        assertEquals(emptyList<String>(), text.filter { line -> line.any { it != '\n' && it.isISOControl() } })
    }

    @Test
    fun aBarcodeAndABatchNeedNoSerial(): Unit = Person().use { person ->
        person.press("Type the code")
        person.type("Product code", "9504000000011")
        person.type("Batch number (optional)", "D0000")
        person.press("Continue")
        person.sees("Recalled. Do not take this pack.")
    }

    private fun Person.typeFields(scan: String, lot: String) {
        press("Type the code")
        type("Product code", scan.substring(5, 19))
        type("Serial number", scan.substring(21).substringBefore('\u001D'))
        type("Batch number (optional)", lot)
        press("Continue")
    }

    private companion object {
        const val COPY = "Possibly a copy. Do not take this pack."
        val FIRST_HEADLINES = mapOf("in_transit" to "answer.in-transit", "unknown_product" to "overall.unknown.holder")
        val CAUSES = mapOf(
            "absent" to "not-registered",
            "discrepancy" to "batch-mismatch",
            "dispensed" to "dispensed",
            "expired" to "expired",
            "quarantined" to "quarantined",
            "recalled" to "recalled",
        )
    }
}
