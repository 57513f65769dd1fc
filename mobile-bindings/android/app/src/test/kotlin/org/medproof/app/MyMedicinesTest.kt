package org.medproof.app

import android.app.job.JobParameters
import android.widget.TextView
import org.junit.Assert.assertEquals
import org.junit.Assert.assertFalse
import org.junit.Assert.assertNull
import org.junit.Assert.assertTrue
import org.junit.Before
import org.junit.Test
import org.junit.runner.RunWith
import org.medproof.Outcome
import org.medproof.Purpose
import org.medproof.Verdict
import org.robolectric.Robolectric
import org.robolectric.RobolectricTestRunner
import org.robolectric.RuntimeEnvironment
import org.robolectric.Shadows.shadowOf
import org.robolectric.annotation.Config
import org.robolectric.annotation.GraphicsMode
import org.robolectric.shadow.api.Shadow

/** Kept packs: good news needs a current answer, and names cannot disguise themselves. */
@RunWith(RobolectricTestRunner::class)
@GraphicsMode(GraphicsMode.Mode.NATIVE)
@Config(sdk = [26, 35], qualifiers = "w360dp-h740dp-xhdpi")
class MyMedicinesTest {
    private val app = RuntimeEnvironment.getApplication()
    private lateinit var answer: Outcome.Answered
    private lateinit var pack: KeptPack

    @Before
    fun keepAGoodPack() {
        Medproof.use(null)
        val scan = Demonstration.outcomes.first { it.name == "dispensed" }.scan
        answer = Medproof.of(app).check(scan, Purpose.HOLDER) as Outcome.Answered
        pack =
            requireNotNull(
                KeptPack.of(
                    Pack(scan, confirmedDay = answer.verdict.axes.sinceDay?.toLong()),
                    answer,
                    null,
                    null,
                    "",
                    System.currentTimeMillis(),
                ),
            )
        Cabinet(app).keep(pack)
    }

    @Test
    fun aPackIsGreenOnlyAfterTheCheckOfThisVisit(): Unit = Person().use { person ->
        person.press("My medicines (1)")
        person.until("green") { person.seesGreen() }
        person.press("MedProof")
        Demonstration.withoutConnection()
        person.press("My medicines (1)")
        assertFalse(person.seesGreen())
        person.sees("Some packs could not be checked just now")
        person.sees("This answer is too old")
        assertFalse(person.seesGreen())
        person.canUseAll()
        person.picture("my-medicines-unconfirmed")
        person.press("Open")
        person.sees("From a saved answer")
        assertFalse(person.seesGreen())
    }

    @Test
    fun theDailyJobAsksForARetryUnlessEveryPackWasConfirmed(): Unit = Person().use { person ->
        // The node answers, but with nothing that renews this pack.
        Cabinet(app).keep(pack.copy(id = "other", timeMs = Long.MAX_VALUE))
        val job = Robolectric.setupService(DailyCheck::class.java)
        job.onStartJob(Shadow.newInstanceOf(JobParameters::class.java))
        person.until("the end of the job") { shadowOf(job).isJobFinished }
        assertTrue(shadowOf(job).isRescheduleNeeded)
    }

    @Test
    fun aRecallEndsOnlyWithNewerGoodNews() {
        val recalled = pack.copy(overall = "do-not-use", reasons = listOf("state.recalled"))
        assertEquals(News.ENDED, recalled.renewed(answer, 0).news)
        assertTrue(recalled.copy(timeMs = recalled.timeMs + 1).renewed(answer, 0).isBad)
        assertTrue(recalled.renewed(answerWith(answer.verdict.copy(overall = "newer")), 0).isBad)
        assertNull(recalled.renewed(answerWith(answer.verdict.copy(overall = "unknown")), 0).news)
    }

    @Test
    fun controlAndDirectionCharactersDoNotReachTheScreen() {
        val text = "1\u202E\u2067\u061C\u0085\u2028\n\u001B 005"
        Cabinet(app).keep(pack.copy(medicine = Medicine(text, text, text, text), serial = text, lot = text, news = News.BAD))
        Demonstration.withoutConnection()
        val words = Words("en")
        val shown = Person().use { person ->
            val start = person.text
            person.press("My medicines (1)")
            person.sees("005")
            start + person.text + person.all(TextView::class.java).mapNotNull { it.contentDescription?.toString() }
        }
        val sender = words.name(text, text)
        val filled = words.say("freshness.stale", mapOf("age" to text)).detail
        assertEquals(emptyList<String>(), (shown + sender + filled).filter { line -> line.any { it in text.drop(1).dropLast(4) } })
    }

    private fun answerWith(verdict: Verdict): Outcome.Answered =
        Outcome.Answered(verdict, answer.node, answer.proof, answer.lookup, null, true, emptyList())
}
