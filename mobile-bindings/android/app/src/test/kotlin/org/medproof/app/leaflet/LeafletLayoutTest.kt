package org.medproof.app.leaflet

import android.graphics.Bitmap
import android.graphics.Canvas
import android.graphics.Color
import android.graphics.Rect
import android.speech.tts.TextToSpeech
import android.widget.TextView
import org.junit.Assert.assertEquals
import org.junit.Assert.assertTrue
import org.junit.Assume.assumeTrue
import org.junit.Before
import org.junit.Test
import org.junit.runner.RunWith
import org.medproof.LeafletNode
import org.medproof.app.Demonstration
import org.medproof.app.Medproof
import org.medproof.app.Person
import org.medproof.app.Words
import org.medproof.app.photoOf
import org.medproof.app.scan.decodePhoto
import org.robolectric.RobolectricTestRunner
import org.robolectric.RuntimeEnvironment
import org.robolectric.annotation.Config
import org.robolectric.annotation.GraphicsMode
import java.io.File
import java.util.Locale

/** Tables, pictures, speech and paper, with small trees and with the largest real leaflets. */
@RunWith(RobolectricTestRunner::class)
@GraphicsMode(GraphicsMode.Mode.NATIVE)
@Config(sdk = [26, 35], qualifiers = "w360dp-h740dp-xhdpi")
class LeafletLayoutTest {
    private val app = RuntimeEnvironment.getApplication()

    @Before
    fun begin(): Unit = Medproof.use(null)

    @Test
    fun cellsSkipTheColumnsThatSpansCover() {
        val cell = { columns: Int, rows: Int -> node("cell").copy(columns = columns.toUByte(), rows = rows.toUByte()) }
        val rows = arrayOf(node("row", cell(1, 2), cell(2, 1)), node("row", cell(1, 9), cell(1, 1)), node("row", cell(1, 1), cell(1, 1)))
        val cells = (flatten(listOf(node("table", *rows))).single() as TableBlock).cells
        assertEquals(listOf(0..0, 1..2, 1..1, 2..2, 0..0, 2..2), cells.map { it.columns })
        assertEquals(listOf(0..1, 0..0, 1..2, 1..1, 2..2, 2..2), cells.map { it.rows })
    }

    @Test
    fun superscriptsAreNotReadAsDigitsAndLongTextsAreSplitBetweenSentences() {
        val block = flatten(listOf(node("paragraph", text("10"), node("superscript", text("9")), text("or 10³")))).single() as TextBlock
        assertEquals("10 superscript 9, or 10 superscript 3, ", spokenText(block, Locale.ENGLISH))
        val long = "Take 2.5 mg. ".repeat(500)
        val parts = speechParts(long, Locale.ENGLISH)
        assertEquals(long, parts.joinToString(""))
        assertTrue(parts.all { it.length < TextToSpeech.getMaxSpeechInputLength() && it.startsWith("Take") })
    }

    @Test
    fun picturesShareAMemoryBudget() {
        val file = photoOf("a", "b", "c")
        assertEquals(listOf(900, 450), listOf(1, 100).map { decodePicture(file, it)?.width })
        assertEquals(null, decodePicture(file.copyOf(12), 1))
        assertEquals(null, decodePhoto(file, maxSourcePixels = 1_000))
    }

    @Test
    fun theLargestSplLeafletIsComplete() = showAndPrint("spl/lipitor-orig.xml", "Any dose")

    @Test
    fun theLargestFhirLeafletIsComplete() = showAndPrint("fhir-epi/aemps-107436006.xml", "efectos adversos")

    private fun showAndPrint(path: String, query: String): Unit = Person().use { person ->
        val tests = File(System.getProperty("medproof.checkout"), "tests")
        val file = tests.resolve(System.getenv("MEDPROOF_SUITES") ?: "../../shared/suites").resolve("leaflets/$path")
        assumeTrue("no outside data: leaflets/$path", file.exists())
        Demonstration.publishLeaflet(ownScan, file.readText())
        val leaflet = Medproof.of(app).leaflet("1:${ownScan.substring(5, 19)}", null, Words("en").edition, null).leaflet
        val content = LeafletContent(leaflet, null, null)
        person.openLeaflet(ownScan)
        person.search(query)
        person.until("the first match") { person.hasInView(query) }
        assertTrue(person.all(BlockList::class.java).single().childCount < content.blocks.size / 4)
        person.picture("leaflet-${file.nameWithoutExtension}")

        val printout = Printout(app, Words("en"), content, isLarge = false, listOf("Recalled"))
        val pages = printout.pages(A4_WIDTH, A4_HEIGHT).toList()
        val printed = pages.flatten().groupBy { it.view }.values.joinToString("", transform = ::printedText)
        assertEquals(lettersOf("Recalled" + leaflet.blocks.joinToString("", transform = ::textOf)), lettersOf(printed))
        assertTrue(pages.flatten().all { it.y + (it.bottom - it.top) * it.scale < A4_HEIGHT })
        val paper = Bitmap.createBitmap(A4_WIDTH, A4_HEIGHT, Bitmap.Config.ARGB_8888).apply { eraseColor(Color.WHITE) }
        printout.draw(Canvas(paper), pages[pages.size / 3], pages.size / 3 + 1)
        assertTrue((100 until A4_HEIGHT).any { paper.getPixel(100, it) != Color.WHITE })
        person.picture("printed-${file.nameWithoutExtension}", paper)
    }

    /** Returns the text lines that lie wholly within one of a view's slices, without pictures' placeholders. */
    private fun printedText(slices: List<Printout.Slice>): String = buildString {
        val root = slices.first().view
        for (view in root.descendants().filterIsInstance<TextView>().filter { it.tag != null || it.parent === root }) {
            for (line in 0 until view.lineCount) {
                val bounds = Rect().also { view.getLineBounds(line, it) }.also { root.offsetDescendantRectToMyCoords(view, it) }
                val isWhole = bounds.right <= root.width && slices.any { bounds.top >= it.top && bounds.bottom <= it.bottom }
                if (isWhole) append(view.text, view.layout.getLineStart(line), view.layout.getLineEnd(line))
            }
        }
    }

    private fun textOf(node: LeafletNode): String = if (node.kind ==
        "picture"
    ) {
        ""
    } else {
        node.text + node.children.joinToString("") { textOf(it) }
    }

    private fun lettersOf(text: String) = text.replace(BULLET, "").filterNot(Char::isWhitespace)

    private fun node(kind: String, vararg children: LeafletNode) = LeafletNode(kind, "", 0u, 1u, 1u, null, children.toList())

    private fun text(text: String) = node("text").copy(text = text)
}

private const val A4_WIDTH = 595
private const val A4_HEIGHT = 842
