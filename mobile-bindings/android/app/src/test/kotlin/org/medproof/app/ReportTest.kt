package org.medproof.app

import android.graphics.Bitmap
import android.graphics.BitmapFactory
import android.graphics.Color
import android.media.ExifInterface
import android.net.Uri
import com.sun.net.httpserver.HttpServer
import org.json.JSONObject
import org.junit.After
import org.junit.Assert.assertEquals
import org.junit.Assert.assertFalse
import org.junit.Assert.assertTrue
import org.junit.Before
import org.junit.Test
import org.junit.runner.RunWith
import org.medproof.app.report.preparePhoto
import org.robolectric.RobolectricTestRunner
import org.robolectric.RuntimeEnvironment
import org.robolectric.Shadows.shadowOf
import org.robolectric.annotation.Config
import org.robolectric.annotation.GraphicsMode
import java.io.ByteArrayOutputStream
import java.io.File
import java.net.InetSocketAddress
import java.util.concurrent.CopyOnWriteArrayList
import kotlin.random.Random

/** A report with a note, a place and a photo. The receipt claims only what a node confirmed. */
@RunWith(RobolectricTestRunner::class)
@GraphicsMode(GraphicsMode.Mode.NATIVE)
@Config(sdk = [26, 35], qualifiers = "w390dp-h844dp-xhdpi")
class ReportTest {
    private val app = RuntimeEnvironment.getApplication()
    private val requests = CopyOnWriteArrayList<ByteArray>()
    private var server: HttpServer? = null

    @Before
    fun begin(): Unit = Medproof.use(null)

    @After
    fun end() {
        server?.stop(0)
    }

    @Test
    fun aReportWithoutDetailsIsFiledAndSaysWhatHappensNext(): Unit = Person().use { person ->
        person.openForm()
        person.press("Send the report")
        person.sees("Choose at least one")
        person.press("The seal is broken")
        person.press("Send the report")
        person.sees("Your report’s number:")
        person.sees("The staff who run this service now have the report")
        assertFalse(person.text.any { "received" in it || "erased" in it })
    }

    @Test
    fun reportingAnotherDayCountsAsANo() {
        val scan = Demonstration.scan("dispensed")
        Person().use { person ->
            person.enter(scan)
            listOf("Yes", "Report a problem", "I was not given it on the recorded day", "Send the report").forEach(person::press)
            person.sees("Your report’s number:")
        }
        Person().use { person ->
            person.enter(scan)
            person.sees("Possibly a copy")
        }
    }

    @Test
    fun theNodeStoresNotePlaceAndPhoto(): Unit = Person().use { person ->
        person.openForm()
        person.fillIn()
        person.turn()
        person.canUseAll()
        person.picture("report")
        person.press("Send the report")
        val id = person.sees("Your report’s number:").removePrefix("Your report’s number: ")
        listOf("Your written details were received", "Your photo was received", "is erased after").forEach(person::sees)
        person.picture("report-sent")
        val stored = JSONObject(Demonstration.get("/v1/reports/$id").decodeToString())
        assertEquals(listOf("封口 破损\nsecond line", "Market stall"), listOf("note", "place").map(stored::getString))
        val photo = Demonstration.get("/v1/reports/$id/photo")
        assertEquals(300, BitmapFactory.decodeByteArray(photo, 0, photo.size).width)
    }

    @Test
    fun anOldNodeGetsThePlainReportOnlyOnRequest(): Unit = Person().use { person ->
        person.openForm()
        useNode(400 to """{"type":"request.body"}""", 202 to """{"id":"1-a"}""")
        person.fillIn()
        person.press("Send the report")
        person.sees("Nothing was sent")
        assertEquals(1, requests.size)
        assertEquals("Market stall", person.typed(PLACE))
        person.press("Send without them")
        person.sees("Your report’s number: 1-a")
        val fields = JSONObject(requests.last().decodeToString()).keys().asSequence().toSet()
        assertEquals(setOf("code", "signs", "overall", "reasons", "proof"), fields)
        assertFalse(person.text.any { "received" in it })
    }

    @Test
    fun lostDetailsAreNamedAndThePhotoCanBeSentAgain(): Unit = Person().use { person ->
        person.openForm()
        useNode(202 to """{"id":"1-a","kept":["note"],"photo_ticket":"ab"}""", 503 to "{}", 200 to """{"kept":["photo"]}""")
        person.fillIn()
        person.press("Send the report")
        person.sees("could not store what you wrote")
        person.sees("Your photo was not received")
        person.press("Send the photo again")
        person.sees("Your photo was received")
        assertEquals(3, requests.size)
    }

    @Test
    fun aReportThatCannotBeSentCanBeSaved(): Unit = Person().use { person ->
        person.openForm()
        Demonstration.withoutConnection()
        person.fillIn()
        person.type(PLACE, "x".repeat(201))
        person.press("Send the report")
        person.sees("Use at most 200 characters")
        person.type(PLACE, "Market stall")
        person.press("Send the report")
        person.sees("The report could not be sent")
        val (file, written) = Uri.parse("content://files.example/report.json") to ByteArrayOutputStream()
        shadowOf(app.contentResolver).registerOutputStream(file, written)
        person.pick(person.openPicker("Save the report as a file"), file)
        person.sees("The report was saved")
        assertEquals("Market stall", JSONObject(written.toString("UTF-8")).getString("place"))
    }

    @Test
    fun aFileThatIsNoPhotoIsRefused(): Unit = Person().use { person ->
        person.openForm()
        person.pick(person.openPicker("Add a photo"), fileOf("no picture".encodeToByteArray()))
        person.sees("could not be read as a photo")
    }

    @Test
    fun aPhotoIsUprightSmallAndWithoutMetadata() {
        val (width, height, random) = Triple(2_400, 1_200, Random(1))
        val pixels = IntArray(width * height) { if (it % width < 300) Color.RED else random.nextInt() or Color.BLACK }
        val file = File(app.cacheDir, "photo.jpg")
        file.outputStream().use {
            Bitmap.createBitmap(pixels, width, height, Bitmap.Config.ARGB_8888).compress(Bitmap.CompressFormat.JPEG, 95, it)
        }
        ExifInterface(file.path).run {
            setAttribute(ExifInterface.TAG_ORIENTATION, ExifInterface.ORIENTATION_ROTATE_90.toString())
            setAttribute(ExifInterface.TAG_MODEL, "PrivatePhone")
            saveAttributes()
        }
        assertTrue("PrivatePhone" in file.readText(Charsets.ISO_8859_1))
        val sent = requireNotNull(preparePhoto(file.readBytes()))
        assertTrue(sent.size <= 500_000)
        assertFalse(listOf("PrivatePhone", "Exif").any { it in String(sent, Charsets.ISO_8859_1) })
        val picture = BitmapFactory.decodeByteArray(sent, 0, sent.size)
        assertEquals(800 to 1_600, picture.width to picture.height)
        assertTrue("the left edge is now the top", picture.getPixel(400, 50).let { Color.red(it) > 240 && Color.green(it) < 20 })
    }

    private fun Person.openForm() {
        enter(Demonstration.scan("absent"))
        sees("pack of")
        press("Report a problem")
    }

    private fun Person.fillIn() {
        press("The seal is broken")
        type("What did you notice? (optional)", "封口\u202E破损\nsecond line")
        type(PLACE, "Market stall")
        pick(openPicker("Add a photo"), fileOf(photoOf("a pack")))
        sees("Remove the photo")
    }

    /** Replaces the node with a server that gives these responses in turn. */
    private fun useNode(vararg responses: Pair<Int, String>) {
        val started = HttpServer.create(InetSocketAddress("127.0.0.1", 0), 0)
        started.createContext("/") { exchange ->
            requests += exchange.requestBody.readBytes()
            val (status, body) = responses[requests.lastIndex]
            exchange.sendResponseHeaders(status, body.length.toLong())
            exchange.responseBody.use { it.write(body.encodeToByteArray()) }
        }
        started.start()
        server = started
        Demonstration.useNode("http://127.0.0.1:${started.address.port}")
    }

    private companion object {
        const val PLACE = "Where did you get it? (optional)"
    }
}
