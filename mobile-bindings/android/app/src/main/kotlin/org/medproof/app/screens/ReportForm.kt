package org.medproof.app.screens

import android.content.Context
import android.content.res.ColorStateList
import android.graphics.BitmapFactory
import android.net.Uri
import android.text.InputType
import android.widget.CheckBox
import android.widget.ImageView
import org.medproof.app.App
import org.medproof.app.Page
import org.medproof.app.Screen
import org.medproof.app.VisibleControls
import org.medproof.app.Words
import org.medproof.app.bytesOf
import org.medproof.app.onChange
import org.medproof.app.report.Delivery
import org.medproof.app.report.Report
import org.medproof.app.report.preparePhoto
import org.medproof.app.report.sendPhoto
import org.medproof.app.report.sendReport
import org.medproof.app.say

/**
 * The form for a report about a pack, and then its receipt. `network` is the register whose nodes get it.
 * `onDenial` runs if the report says that the pack was not given on its dispensing day.
 */
class ReportForm(private var report: Report, private val network: String, private val onDenial: (App) -> Unit = {}) : Screen() {
    private var delivery: Delivery? = null

    /** The report as the node got it, which may be without its details. */
    private var delivered: Report? = null
    private var isSending = false
    private var isReadingPhoto = false
    private var isPhotoUnreadable = false
    private var saveStatus: String? = null

    override fun title(words: Words) = words["reportTitle"]

    override fun draw(page: Page, app: App): Unit = page.run {
        val filed = delivery as? Delivery.Filed
        title(words[if (filed != null) "reportSent" else "reportTitle"])
        if (isSending) {
            told(words["reportSending"])
            return
        }
        if (filed != null) receipt(app, filed) else form(app)
        plain(words["reportSave"]) { app.createFile("report.json", "application/json") }
        told(saveStatus?.let { words[it] }.orEmpty())
        tile {
            text(words["hotlineDetail"], 16f, above = 0)
            plain(words["hotline", "number" to HOTLINE]) { app.dial(HOTLINE) }
        }
    }

    override fun receivePhoto(context: Context, file: Uri) {
        val medproof = host?.medproof ?: return
        isReadingPhoto = true
        redraw()
        medproof.beside({ bytesOf(context, file)?.let(::preparePhoto) }) { photo ->
            report = report.copy(photo = photo.getOrNull())
            isReadingPhoto = false
            isPhotoUnreadable = report.photo == null
            redraw()
        }
    }

    override fun writeFile(context: Context, file: Uri) {
        val content = report.toFile().encodeToByteArray()
        host?.medproof?.beside({ checkNotNull(context.contentResolver.openOutputStream(file)).use { it.write(content) } }) { written ->
            saveStatus = if (written.isSuccess) "app.reportSaved" else "app.reportNotSaved"
            redraw()
        }
    }

    private fun Page.form(app: App) {
        if (delivery == Delivery.Failed) notice(words["reportRefused"], colours.tone("bad"))
        if (delivery == Delivery.OldNode) {
            notice(words["reportOldNode"], colours.tone("bad")) {
                plain(words["reportSendPlain"]) { send(app, report.withoutDetails()) }
            }
        }
        text(words["reportIntro"])
        heading(words["reportWhat"])
        SIGNS.forEach { (sign, label) -> checkBox(sign, words[label]) }
        prose("reportNote", report.note, lines = 4) { report = report.copy(note = it) }
        prose("reportPlace", report.place, lines = 1) { report = report.copy(place = it) }
        photo(app)
        hint(words["reportSends"])
        val problem = told().apply { setTextColor(colours.tone("bad")) }
        main(words["reportSend"]) {
            val found = problemIn(words)
            if (found == null && "not-given-to-me" in report.signs) onDenial(app)
            if (found == null) send(app, report) else problem.say(found)
        }
    }

    private fun Page.checkBox(sign: String, label: String) = add(CheckBox(into.context), 0).run {
        text = label
        textSize = 17f
        minHeight = dp(48)
        setTextColor(colours.ink)
        buttonTintList = ColorStateList.valueOf(colours.actText)
        isChecked = sign in report.signs
        setOnCheckedChangeListener { _, isOn -> report = report.copy(signs = if (isOn) report.signs + sign else report.signs - sign) }
    }

    /** Adds a field for ordinary text. The keyboard for codes cannot write Chinese. */
    private fun Page.prose(label: String, value: String, lines: Int, update: (String) -> Unit) {
        val field = field(words[label], words["${label}Hint"], value, lines)
        field.inputType = InputType.TYPE_CLASS_TEXT or if (lines > 1) InputType.TYPE_TEXT_FLAG_MULTI_LINE else 0
        field.transformationMethod = VisibleControls
        field.onChange { update(field.text.toString()) }
    }

    private fun Page.photo(app: App) {
        heading(words["reportPhoto"], 18f)
        hint(words["reportPhotoHint"])
        val photo = report.photo
        when {
            isReadingPhoto -> told(words["app.readingFile"])

            photo == null -> {
                told(if (isPhotoUnreadable) words["reportPhotoUnreadable"] else "")
                plain(words["reportPhotoAdd"], app::attachPhoto)
            }

            else -> {
                val preview = add(ImageView(into.context), 8, dp(200))
                preview.setImageBitmap(BitmapFactory.decodeByteArray(photo, 0, photo.size))
                preview.contentDescription = words["reportPhotoAlt"]
                plain(words["reportPhotoRemove"]) {
                    report = report.copy(photo = null)
                    redraw()
                }
            }
        }
    }

    private fun problemIn(words: Words): String? {
        val limits =
            listOf(
                Triple("reportNote", report.note, Report.MAX_NOTE_LENGTH),
                Triple("reportPlace", report.place, Report.MAX_PLACE_LENGTH),
            )
        val tooLong = limits.find { (_, text, limit) -> text.codePointCount(0, text.length) > limit }
        return when {
            report.signs.isEmpty() -> "${words["reportWhat"]} ${words["reportMissing"]}"
            tooLong != null -> "${words[tooLong.first]} ${words["reportTooLong", "most" to tooLong.third]}"
            isReadingPhoto -> words["app.readingFile"]
            else -> null
        }
    }

    private fun send(app: App, sent: Report) {
        val nodes = app.medproof(network).network.nodes
        submit(app, sent) { sendReport(sent, nodes) }
    }

    private fun submit(app: App, sent: Report, request: () -> Delivery) {
        isSending = true
        redraw(fromTop = true)
        app.medproof.beside(request) { result ->
            isSending = false
            delivery = result.getOrDefault(delivery as? Delivery.Filed ?: Delivery.Failed)
            if (delivery is Delivery.Filed) delivered = sent
            redraw(fromTop = true)
        }
    }

    /** Says what the node confirmed, and what happens next. */
    private fun Page.receipt(app: App, filed: Delivery.Filed) {
        val sent = delivered ?: report
        strong("${words["reportNumber"]} ${filed.id}")
        if (sent.texts.isNotEmpty()) {
            text(
                words[if (filed.kept.containsAll(sent.texts.keys)) "reportTextKept" else "reportTextLost"],
            )
        }
        sent.photo?.let { photo ->
            val isKept = "photo" in filed.kept
            text(words[if (isKept) "reportPhotoKept" else "reportPhotoLost"])
            if (!isKept && filed.photoTicket != null) plain(words["reportPhotoRetry"]) { submit(app, sent) { sendPhoto(filed, photo) } }
        }
        tile {
            heading(words["reportNext"], above = 0)
            text(words["reportNextReview"], 17f)
            text(words["reportNextKeep"], 17f)
            text(words["reportNextReply"], 17f)
            filed.keepDays?.takeIf { filed.kept.isNotEmpty() }?.let { text(words["reportNextErase", "days" to it], 17f) }
        }
        main(words["again"]) { app.home() }
    }
}

/** China's hotline for complaints about medicines. */
private const val HOTLINE = "12315"

/** The signs that a node knows, and their labels. */
private val SIGNS = listOf(
    "not-given-to-me" to "signNotGiven",
    "seal-broken" to "signSeal",
    "pack-looks-wrong" to "signPack",
    "medicine-looks-wrong" to "signMedicine",
    "unexpected-effect" to "signEffect",
    "bought-online" to "signOnline",
    "other" to "signOther",
)
