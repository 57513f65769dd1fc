package org.medproof.app

import android.app.job.JobInfo
import android.app.job.JobScheduler
import android.content.ComponentName
import android.content.Intent
import android.content.pm.PackageManager
import android.net.Uri
import android.os.Looper
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.awaitCancellation
import org.junit.Assert.assertEquals
import org.junit.Assert.assertFalse
import org.junit.Assert.assertTrue
import org.junit.Before
import org.junit.Test
import org.junit.runner.RunWith
import org.medproof.HttpTransport
import org.medproof.LookupPolicy
import org.medproof.Outcome
import org.medproof.Purpose
import org.medproof.Replies
import org.medproof.Transport
import org.medproof.app.screens.Answer
import org.medproof.app.screens.Several
import org.robolectric.RobolectricTestRunner
import org.robolectric.RuntimeEnvironment
import org.robolectric.Shadows.shadowOf
import org.robolectric.annotation.Config
import org.robolectric.annotation.GraphicsMode
import org.robolectric.util.ReflectionHelpers
import java.time.Duration
import java.util.concurrent.CountDownLatch

/** The app while Android recreates its activity, ends its process, or keeps it in the background. */
@RunWith(RobolectricTestRunner::class)
@GraphicsMode(GraphicsMode.Mode.NATIVE)
@Config(sdk = [26, 35], qualifiers = "w360dp-h740dp-xhdpi")
class LifecycleTest {
    private val app = RuntimeEnvironment.getApplication()
    private val scan: String = Demonstration.ward.first()
    private val serial: String = scan.substring(21).substringBefore('\u001D')

    @Before
    fun begin(): Unit = Medproof.use(null)

    @Test
    fun aPhotoIsReadAfterTheActivityWasRecreatedBehindThePicker(): Unit = Person().use { person ->
        val request = person.openPicker("Choose a photo")
        person.turn()
        person.pick(request, fileOf(photo()))
        person.sees(serial)
    }

    @Test
    fun aPhotoIsReadWhileThePhoneIsTurned(): Unit = Person().use { person ->
        val turned = CountDownLatch(1)
        Medproof.of(app).beside({ turned.await() }) {}
        person.pick(person.openPicker("Choose a photo"), fileOf(photo()))
        person.turn()
        turned.countDown()
        person.sees(serial)
    }

    @Test
    fun aSavedAnswerAndAPhotoSurviveTheEndOfTheProcess(): Unit = Person().use { person ->
        Demonstration.awaitIdle()
        val proof =
            requireNotNull(
                (Medproof.of(app).library.checker.check(scan, Purpose.BUYER, lookup = LookupPolicy.BUNDLE) as Outcome.Answered).proof,
            )
        val savedRequest = person.openPicker("Open a saved answer")
        person.loseProcess()
        person.pick(savedRequest, fileOf(proof))
        person.sees("A saved answer is open")
        val photoRequest = person.openPicker("Choose a photo")
        person.loseProcess()
        Demonstration.withoutConnection()
        person.pick(photoRequest, fileOf(photo()))
        person.sees(serial)
        // The saved answer proves the pack, but has no safety list.
        person.sees("The list of recalled batches could not be checked.")
        assertEquals("cannot-tell", person.tone)
    }

    @Test
    fun anotherAppsFileIsNotReadOnTheMainThread() {
        val uri = Uri.parse("content://files.example/pack.mproof")
        var isOnMainThread = true
        shadowOf(app.contentResolver).registerInputStreamSupplier(uri) {
            isOnMainThread = Looper.getMainLooper().isCurrentThread
            throw IllegalStateException("the provider crashed")
        }
        Person(Intent(Intent.ACTION_VIEW, uri)).use { it.sees("This file is not a saved answer") }
        assertFalse(isOnMainThread)
    }

    @Test
    fun anAnswerThatWaitedInTheBackgroundIsCheckedAgain(): Unit = Person().use { person ->
        person.activity.go(Answer(Pack(scan, Replies(Purpose.BUYER))))
        person.until("green") { person.seesGreen() }
        person.leave()
        person.waitFor(Duration.ofHours(1))
        Demonstration.withoutConnection()
        person.comeBack()
        assertFalse(person.seesGreen())
        person.sees("Could not be checked just now")
        assertEquals("cannot-tell", person.tone)
    }

    @Test
    fun greenExpiresOnEveryScreenThatIsLeftOpen() {
        val screens = listOf<Person.() -> Unit>(
            {
                activity.go(Answer(Pack(scan, Replies(Purpose.DISPENSER))))
                press("Save to My medicines")
            },
            { press("My medicines (1)") },
            {
                activity.go(Several(listOf(scan)))
                press("I am about to buy it")
            },
        )
        for (open in screens) {
            Person().use { person ->
                person.open()
                person.until("green") { person.seesGreen() }
                person.waitFor(Duration.ofMinutes(15))
                assertFalse(person.seesGreen())
                person.sees("No recall when last checked")
            }
        }
    }

    @Test
    fun aRecallDoesNotWaitForItsDetails(): Unit = Person().use { person ->
        val details = CompletableDeferred<Unit>()
        val transport = Transport { question ->
            if ("/v1/notices" in question.url) details.await()
            HttpTransport().send(question)
        }
        Demonstration.useNode(Demonstration.node, transport)
        person.enter(Demonstration.scan("recalled"))
        person.until("red") {
            shadowOf(Looper.getMainLooper()).idleFor(Duration.ofSeconds(1))
            person.tone == "bad"
        }
        details.complete(Unit)
        person.sees(Words("en").say("recall.severity.1").title)
    }

    @Test
    fun aStalledCheckOfSavedMedicinesDoesNotBlockAScan() {
        Cabinet(app).keep(releasedRecord(scan).toKeptPack())
        val stalled = CompletableDeferred<Unit>()
        Demonstration.useNode(Demonstration.node, { if (stalled.complete(Unit)) awaitCancellation() else HttpTransport().send(it) })
        Person().use { person ->
            person.until("a request") { stalled.isCompleted }
            person.enter(Demonstration.scan("recalled"))
            person.sees("Recalled. Do not take this pack.")
        }
    }

    @Test
    fun theDailyJobOfAnEarlierReleaseIsReplacedByOneThatNeedsANetworkAndSurvivesAReboot() {
        val scheduler = app.service<JobScheduler>()
        scheduler.schedule(JobInfo.Builder(1, ComponentName(app, DailyCheck::class.java)).setPeriodic(DAY_MS).build())
        Person().close()
        val job = scheduler.allPendingJobs.single()
        assertTrue(job.isPersisted && job.isPeriodic)
        assertEquals(JobInfo.NETWORK_TYPE_ANY, ReflectionHelpers.callInstanceMethod<Int>(job, "getNetworkType"))
        // A phone throws a SecurityException without them; Robolectric does not.
        val requested = app.packageManager.getPackageInfo(app.packageName, PackageManager.GET_PERMISSIONS).requestedPermissions.orEmpty()
        assertTrue(listOf("RECEIVE_BOOT_COMPLETED", "ACCESS_NETWORK_STATE").all { "android.permission.$it" in requested })
    }

    private fun photo(): ByteArray = photoOf("https://id.example/01/${scan.substring(5, 19)}/21/$serial")
}
