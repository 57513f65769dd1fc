package org.medproof.app

import org.json.JSONArray
import org.junit.Assert.assertEquals
import org.junit.Assert.assertFalse
import org.junit.Assert.assertTrue
import org.junit.Before
import org.junit.Test
import org.junit.runner.RunWith
import org.medproof.HttpTransport
import org.medproof.Tone
import org.medproof.Transport
import org.medproof.app.TestMedicine.Origin
import org.medproof.app.answer.assess
import org.medproof.app.screens.Answer
import org.robolectric.RobolectricTestRunner
import org.robolectric.RuntimeEnvironment
import org.robolectric.annotation.Config
import org.robolectric.annotation.GraphicsMode
import java.util.concurrent.CopyOnWriteArrayList

/** For each way of saving a medicine and each kind of recall, opening the app shows the recall without a press. */
@RunWith(RobolectricTestRunner::class)
@GraphicsMode(GraphicsMode.Mode.NATIVE)
@Config(sdk = [26, 35], qualifiers = "w390dp-h844dp-xhdpi")
class RecallReachTest {
    private val app = RuntimeEnvironment.getApplication()

    private enum class Measure(val word: String, val order: String?, val isBatch: Boolean) {
        BATCH_RECALL("recalled", "recall", true),
        BATCH_WITHDRAWAL("withdrawn", "withdraw", true),
        PRODUCT_RECALL("recalled", "recall", false),
        PRODUCT_WITHDRAWAL("withdrawn", "withdraw", false),
        HOSPITAL_NOTICE("recall", null, true),
    }

    @Before
    fun begin(): Unit = Medproof.use(null)

    @Test
    fun aPackWithBuckets() = checkEachMeasure("bucket", Origin.REGISTERED_WITH_BUCKETS) { packCode }

    @Test
    fun aPackWithoutBuckets() = checkEachMeasure("pack", Origin.REGISTERED) { packCode }

    @Test
    fun aTraceCode() = checkEachMeasure("trace", Origin.RECEIVED_BY_TRACE_CODE) { packCode }

    @Test
    fun aBatchCode() = checkEachMeasure("batch", Origin.REGISTERED) { batchCode }

    @Test
    fun aShopBarcode() = checkEachMeasure("shop", Origin.REGISTERED) { shopBarcode }

    @Test
    fun aPackWithoutBucketsIsGreenOnlyAfterThePersonAsks() {
        val medicine = TestMedicine(Origin.REGISTERED)
        save("pack", medicine, medicine.packCode)
        for (button in listOf("Open", "Check all again")) {
            Person().use { person ->
                person.press("My medicines (1)")
                person.sees("The automatic check does not cover the single pack")
                assertFalse(person.seesGreen())
                person.press(button)
                person.until("green") { person.seesGreen() }
            }
        }
    }

    @Test
    fun anUnsavedMedicineIsFoundOfflineBySearchAndByItsTypedBatch() {
        val words = Words("en")
        val medicine = TestMedicine(Origin.REGISTERED)
        take(Measure.BATCH_RECALL, medicine)
        Person().use { person ->
            // This waits for the update that the start screen began.
            Demonstration.withoutConnection()
            person.press(words["recallsLink"])
            person.sees("Medicines with a recall or warning")
            person.type(words["recallsName"], medicine.product.substringAfter(':'))
            person.type(words["lot"], medicine.lot)
            person.press(words["recallsSearch"])
            person.sees("Batch T2501 of this medicine is affected.")
            person.canUseAll()
            person.picture("recall-search")
            person.activity.go(Answer(Pack(medicine.packCode)))
            person.sees("Recalled. Do not take this pack.")

            Demonstration.useNode(Demonstration.node)
            person.activity.go(Answer(Pack(medicine.shopBarcode)))
            person.press(words["compareBatch"])
            person.sees(words["printedBatchWrong"])
            for ((batch, expected) in listOf("X77" to "Batch X77 is not among", medicine.lot to "Recalled. Do not take")) {
                person.type(words["printedBatch"], batch)
                person.press(words["compareBatch"])
                person.sees(expected)
            }
            person.canUseAll()
            person.picture("typed-batch")
        }
    }

    private fun checkEachMeasure(way: String, origin: Origin, code: TestMedicine.() -> String) {
        for (measure in Measure.entries) {
            val medicine = TestMedicine(origin)
            save(way, medicine, medicine.code())
            take(measure, medicine)
            val requests = recordRequests()
            Person().use { person ->
                person.until("announcement of $measure") { person.text.any { medicine.name in it && it.contains(measure.word, true) } }
                person.picture("reach-$way-$measure-start")
                assertTrue("$measure", person.seesWithoutScrolling(medicine.name))
                assertTrue("$measure: $requests", requests.isNotEmpty() && requests.none { medicine.serial in it })
                person.checkOffline(measure, isThisBatch = medicine.code() != medicine.shopBarcode)
                person.picture("reach-$way-$measure-list")
                person.press("Remove")
            }
        }
    }

    private fun save(way: String, medicine: TestMedicine, code: String) = Person().use { person ->
        Demonstration.useNode(Demonstration.node)
        Demonstration.post("/v1/packs/dispense", JSONArray(listOf(medicine.packCode)), "pharmacist")
        person.activity.go(Answer(Pack(code)))
        person.sees(medicine.name)
        if (code == medicine.packCode) person.press("Yes")
        assertEquals(if (code == medicine.packCode) "ok" else "note", person.tone)
        person.picture("reach-$way-answer")
        person.press("Save to My medicines")
        assertEquals(emptyList<String>(), cabinetNews(Words("en"), Cabinet(app).all()).lines)
    }

    private fun take(measure: Measure, medicine: TestMedicine) {
        val fields = mapOf("severity" to 1) + listOfNotNull(("lot" to medicine.lot).takeIf { measure.isBatch })
        if (measure.order == null) {
            medicine.post("/v1/recalls/notices", fields + ("issuer" to "Example Pharma"))
        } else {
            medicine.post("/v1/recalls", fields + ("measure" to measure.order), "regulator")
        }
    }

    private fun recordRequests(): List<String> {
        val requests = CopyOnWriteArrayList<String>()
        val transport = Transport { question ->
            requests += question.url + question.body?.decodeToString().orEmpty()
            HttpTransport().send(question)
        }
        Demonstration.useNode(Demonstration.node, transport)
        return requests
    }

    private fun Person.checkOffline(measure: Measure, isThisBatch: Boolean) {
        Demonstration.withoutConnection()
        press("My medicines (1)")
        sees("Some packs could not be checked just now")
        val answer = Words("en").assess(Cabinet(app).all().single().stored)
        val isOrdered = measure.order != null && (isThisBatch || !measure.isBatch)
        assertTrue("$measure: $text", answer.tone <= if (isOrdered) Tone.BAD else Tone.WARN)
        assertTrue("$measure: $text", sees(answer.headline).contains(measure.word, ignoreCase = true))
        assertFalse(seesGreen())
    }
}
