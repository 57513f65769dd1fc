package org.medproof.app.screens

import android.text.InputType
import kotlinx.coroutines.Job
import org.medproof.MedProofException
import org.medproof.RecallSearch
import org.medproof.app.App
import org.medproof.app.Page
import org.medproof.app.Screen
import org.medproof.app.Slot
import org.medproof.app.Words
import org.medproof.app.answer.resultTile
import org.medproof.app.answer.warnKept
import org.medproof.app.onChange

/** The current recalls, with a search by name and batch. No node learns the query. */
class Recalls : Screen() {
    private var name = ""
    private var batch = ""
    private var limit = PAGE_SIZE
    private var running: Job? = null
    private lateinit var summary: Slot
    private lateinit var medicines: Slot

    override fun title(words: Words) = words["recallsTitle"]

    override fun draw(page: Page, app: App): Unit = page.run {
        title(words["recallsTitle"])
        val nameField = field(words["recallsName"], words["recallsNameHint"], name)
        // The keyboard for codes cannot type Chinese.
        nameField.inputType = InputType.TYPE_CLASS_TEXT
        val batchField = field(words["lot"], words["printedBatchHint"], batch)
        main(words["recallsSearch"]) { search(app) { summary.reveal() } }
        summary = Slot(page, isLive = true)
        medicines = Slot(page, isLive = false)
        for (input in listOf(nameField, batchField)) {
            input.onChange { setQuery(nameField.text.toString(), batchField.text.toString()) }
        }
    }

    override fun resume(app: App): Unit = search(app)

    override fun pause(): Unit = cancelSearch()

    private fun setQuery(newName: String, newBatch: String) {
        name = newName
        batch = newBatch
        limit = PAGE_SIZE
        // A result must not stay below another query.
        cancelSearch()
        summary.clear()
        medicines.clear()
    }

    private fun cancelSearch() {
        running?.cancel()
        running = null
    }

    private fun search(app: App, onShown: () -> Unit = {}) {
        cancelSearch()
        summary.show { strong(words["checking"]) }
        val language = app.words.tag
        lateinit var job: Job
        job = app.medproof.ask({
            library.withLanguage(language).searchRecalls(name, batch, limit).also { warnKept(app.cabinet) }
        }) { outcome ->
            if (running !== job) return@ask
            running = null
            outcome.onSuccess { show(app, it) }.onFailure { showError(it) }
            onShown()
        }
        running = job
    }

    private fun show(app: App, found: RecallSearch) {
        summary.show { resultTile(found.tone, found.headline, found.lines + found.next.text) }
        medicines.show {
            found.medicines.forEach { resultTile(it.tone, it.label, listOf(it.manufacturer) + it.lines) }
            if (found.medicines.size < found.total.toInt()) {
                plain(words["recallsMore"]) {
                    limit = found.medicines.size * 2
                    search(app)
                }
            }
        }
    }

    private fun showError(error: Throwable) {
        val isWrongBatch = error is MedProofException && error.code == "argument.batch"
        summary.show { strong(words[if (isWrongBatch) "printedBatchWrong" else "app.noStart"]) }
    }
}

private const val PAGE_SIZE = 20
