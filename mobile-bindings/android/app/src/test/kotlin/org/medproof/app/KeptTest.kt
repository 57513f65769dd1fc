package org.medproof.app

import android.Manifest.permission.POST_NOTIFICATIONS
import android.app.Notification
import android.app.NotificationManager
import android.app.job.JobParameters
import org.junit.Assert.assertEquals
import org.junit.Assert.assertFalse
import org.junit.Assert.assertTrue
import org.junit.Before
import org.junit.Test
import org.junit.runner.RunWith
import org.robolectric.Robolectric
import org.robolectric.RobolectricTestRunner
import org.robolectric.RuntimeEnvironment
import org.robolectric.Shadows.shadowOf
import org.robolectric.annotation.Config
import org.robolectric.annotation.GraphicsMode
import org.robolectric.shadow.api.Shadow

/** My medicines: what is kept, and what is noticed while nobody looks. */
@RunWith(RobolectricTestRunner::class)
@GraphicsMode(GraphicsMode.Mode.NATIVE)
@Config(sdk = [26, 35], qualifiers = "w360dp-h740dp-xhdpi")
class KeptTest {
    private val app = RuntimeEnvironment.getApplication()

    @Before
    fun begin() {
        Medproof.use(null)
        shadowOf(app).grantPermissions(POST_NOTIFICATIONS)
    }

    @Test
    fun theCheckOfAnotherCodeWarnsAboutAKeptMedicine(): Unit = Person().use { person ->
        val scan = TestMedicine(TestMedicine.Origin.REGISTERED_WITH_BUCKETS).packCode
        val gtin = scan.substring(5, 19)
        val lot = scan.substringAfter("\u001D10").substringBefore('\u001D')
        person.enter(scan)
        person.press("I am checking it for work")
        person.press("I am about to give it to a patient")
        person.press("Save to My medicines")
        person.press("Check another pack")
        Demonstration.awaitIdle()
        Demonstration.recall(gtin, lot)
        person.enter("]d201${gtin}10$lot")
        person.until("the news") { Cabinet(app).all().single().news?.name == "RECALLED" }
    }

    @Test
    fun aKeptMedicineThatIsRecalledLaterIsNoticed(): Unit = Person().use { person ->
        val scan = TestMedicine(TestMedicine.Origin.REGISTERED_WITH_BUCKETS).packCode
        val (gtin, lot) = scan.substring(5, 19) to scan.substringAfter("\u001D10").substringBefore('\u001D')
        person.enter(scan)
        person.press("I am checking it for work")
        person.press("I am about to give it to a patient")
        person.press("Save to My medicines")
        person.sees("Saved to My medicines")
        person.sees("pack of")
        person.press("Check another pack")
        person.press("My medicines (1)")
        person.until("green") { person.seesGreen() }
        val beforeRecall = Cabinet(app).all().single()

        person.leave()
        Demonstration.recall(gtin, lot)
        person.comeBack()
        person.until("the recall") {
            assertFalse("green after the recall", person.seesGreen())
            "Recalled. Do not dispense this pack." in person.text
        }

        person.press("MedProof")
        person.leave()
        Cabinet(app).keep(beforeRecall)
        val job = Robolectric.setupService(DailyCheck::class.java)
        val manager = app.service<NotificationManager>()
        job.onStartJob(Shadow.newInstanceOf(JobParameters::class.java))
        person.until("the end of the job") { shadowOf(job).isJobFinished }
        assertFalse(shadowOf(job).isRescheduleNeeded)
        val told = manager.activeNotifications.single().notification.extras.getString(Notification.EXTRA_TEXT).orEmpty()
        assertTrue(told, told.startsWith("Recalled since you last looked: "))

        person.comeBack()
        person.sees("Recalled since you last looked")
        person.picture("start-news")
        person.press("Packs in My medicines that must not be used")
        person.sees("Recalled. Do not dispense this pack.")
        person.canUseAll()
        person.picture("my-medicines")
        person.press("I have seen this")
        assertTrue(manager.activeNotifications.isEmpty())
    }

    @Test
    fun whatIsKeptIsReadBackAndWhatExpiresSoonIsToldOnce() {
        val record = releasedRecord(Demonstration.scan("dispensed")).put("confirmedDay", 20_000).apply { remove("medicine") }
        val pack = record.toKeptPack()
        val read = KeptPack.fromJson(pack.toJson())
        assertEquals(pack.copy(proof = read.proof), read)
        assertTrue(pack.proof.contentEquals(read.proof))
        fun KeptPack.withDaysLeft(days: Int) =
            renewed(org.medproof.assess(stored.facts, stored.replies, "en", ((record.getLong("expiryDay") - days) * DAY_MS).toULong()), null)
        assertEquals(null, pack.withDaysLeft(31).news)
        val warned = pack.withDaysLeft(30)
        assertEquals(News.SOON, warned.news)
        assertEquals(null, warned.copy(news = null).withDaysLeft(29).news)
    }
}
