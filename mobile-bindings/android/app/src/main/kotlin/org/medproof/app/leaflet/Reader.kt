package org.medproof.app.leaflet

import android.content.Context
import android.print.PrintManager
import android.view.ViewGroup.LayoutParams.MATCH_PARENT
import android.widget.LinearLayout
import android.widget.Toast
import org.medproof.app.App
import org.medproof.app.Page
import org.medproof.app.Words
import org.medproof.app.screens.LeafletContents
import org.medproof.app.sideMargin

/** The text of a published leaflet with its tools. It keeps position, search and speech while the activity is recreated. */
internal class Reader(private val content: LeafletContent, private val redraw: () -> Unit) {
    private val search = LeafletSearch(content.blocks)
    private var isSearching = false
    private var position = ScrollPosition()
    private var list: BlockList? = null
    private var speaker: Speaker? = null
    private var speechFailure: SpeechFailure? = null

    /** Fills the window. `header` scrolls with the text, and `preamble` is printed and read aloud before it. */
    fun draw(page: Page, app: App, preamble: Preamble, header: Page.() -> Unit): Unit = page.run {
        val context = into.context
        val margin = context.sideMargin()
        val renderer = BlockRenderer(page, content, context.resources.displayMetrics.widthPixels - 2 * margin, context.isLargePrint, search)
        val rows = BlockList(context, HEADER_ROWS + content.blocks.size + 1, position) { row ->
            column {
                val block = content.blocks.getOrNull(row - HEADER_ROWS)
                into.setPadding(margin, 0, margin, if (block == null) dp(12) else 0)
                when {
                    block != null -> add(renderer.render(block), 0)
                    row == 0 -> header()
                    row == 1 -> options(preamble, renderer)
                    else -> plain(words["back"], app::back)
                }
            }
        }
        list = rows
        // With a height of 0, the frame's scroll view would measure the list by its content.
        into.addView(rows, LinearLayout.LayoutParams(MATCH_PARENT, 1, 1f))
        add(column { tools(app, preamble) }, 0).apply {
            setPadding(margin, 0, margin, dp(6))
            setBackgroundColor(colours.tile)
            keepScreenOn = speaker != null
        }
    }

    /** Shows pictures that have arrived. */
    fun refresh() {
        list?.refresh()
    }

    /** Makes the next drawing start at the header. */
    fun rewind() {
        position = ScrollPosition()
        stopSpeaking()
    }

    /** Stops reading aloud, if it is running. */
    fun stopSpeaking() {
        (speaker ?: return).stop()
        speaker = null
        redraw()
    }

    private fun Page.options(preamble: Preamble, renderer: BlockRenderer) {
        val context = into.context
        val resize = {
            context.isLargePrint = !context.isLargePrint
            redraw()
        }
        val print: () -> Unit = {
            val printout = Printout(context.applicationContext, words, content, context.isLargePrint, preamble.warnings + preamble.details)
            val job = context.getSystemService(PrintManager::class.java)?.print(words["leaflet.title"], PrintAdapter(printout), null)
            if (job == null) Toast.makeText(context, words["app.noPrinting"], Toast.LENGTH_LONG).show()
        }
        toolbar((if (context.isLargePrint) "app.normalPrint" else "leaflet.largePrint") to resize, "leaflet.print" to print)
        content.leaflet.publication?.photo?.let { add(renderer.render(PictureBlock(words["leaflet.photo"], it)), 8) }
    }

    private fun Page.tools(app: App, preamble: Preamble) {
        speechFailure?.let { told(words[it.label, "language" to it.locale.getDisplayLanguage(words.locale)]) }
        if (isSearching) return searchBar(search, ::showMatch) { setSearching(false) }
        toolbar(
            "leaflet.contents" to { app.go(LeafletContents(content) { position = ScrollPosition(it?.plus(HEADER_ROWS) ?: 0) }) },
            "leaflet.search" to { setSearching(true) },
            if (speaker == null) "leaflet.aloud" to { speak(into.context, words, preamble) } else "leaflet.aloudStop" to ::stopSpeaking,
        )
    }

    private fun setSearching(isOpen: Boolean) {
        isSearching = isOpen
        speechFailure = null
        search.find("")
        // The search bar hides the button that stops the voice.
        stopSpeaking()
        redraw()
    }

    private fun showMatch() {
        refresh()
        search.current?.let { list?.reveal(HEADER_ROWS + it.blockIndex, it) }
    }

    /** Reads the warnings, and then the text from the first visible block. */
    private fun speak(context: Context, words: Words, preamble: Preamble) {
        val locale = content.locale
        val texts = content.blocks.asSequence().drop(maxOf(0, position.row - HEADER_ROWS)).flatMap { it.texts() }
        val body = texts.flatMap { speechParts(spokenText(it, locale), locale) }.map { Utterance(it, locale) }
        val warnings = preamble.warnings.asSequence().map { Utterance(it, words.locale) }
        speechFailure = null
        speaker = Speaker(context, (warnings + body).iterator(), locale) { failure ->
            speaker = null
            speechFailure = failure
            redraw()
        }
        redraw()
    }
}

/** The lines before a leaflet's text. All are printed; only the warnings are read aloud. */
internal class Preamble(val warnings: List<String>, val details: List<String>)

private var Context.isLargePrint: Boolean
    get() = getSharedPreferences("settings", Context.MODE_PRIVATE).getBoolean(LARGE_PRINT, false)
    set(value) = getSharedPreferences("settings", Context.MODE_PRIVATE).edit().putBoolean(LARGE_PRINT, value).apply()

private const val LARGE_PRINT = "largePrint"
private const val HEADER_ROWS = 2
