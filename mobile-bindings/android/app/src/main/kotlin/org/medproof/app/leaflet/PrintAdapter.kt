package org.medproof.app.leaflet

import android.graphics.pdf.PdfDocument
import android.os.Bundle
import android.os.CancellationSignal
import android.os.Handler
import android.os.HandlerThread
import android.os.Looper
import android.os.ParcelFileDescriptor
import android.print.PageRange
import android.print.PrintAttributes
import android.print.PrintDocumentAdapter
import android.print.PrintDocumentInfo
import java.io.FileOutputStream

/** The PDF of a [Printout] for Android's print dialog. It always has all pages; the dialog picks the selected ones. */
internal class PrintAdapter(private val printout: Printout) : PrintDocumentAdapter() {
    private var paper = PrintAttributes.MediaSize.ISO_A4

    override fun onLayout(
        old: PrintAttributes?,
        new: PrintAttributes,
        signal: CancellationSignal,
        done: LayoutResultCallback,
        extras: Bundle?,
    ) {
        paper = new.mediaSize ?: paper
        val info = PrintDocumentInfo.Builder("leaflet.pdf").setContentType(PrintDocumentInfo.CONTENT_TYPE_DOCUMENT)
        done.onLayoutFinished(info.build(), old != new)
    }

    override fun onWrite(pages: Array<PageRange>, file: ParcelFileDescriptor, signal: CancellationSignal, done: WriteResultCallback) {
        // A long leaflet takes seconds. Some phones' views need a thread with a looper.
        val thread = HandlerThread("print").apply { start() }
        Handler(thread.looper).post {
            val failure = runCatching { write(file, signal) }.exceptionOrNull()
            thread.quit()
            Handler(Looper.getMainLooper()).post {
                when {
                    signal.isCanceled -> done.onWriteCancelled()
                    failure != null -> done.onWriteFailed(failure.localizedMessage)
                    else -> done.onWriteFinished(arrayOf(PageRange.ALL_PAGES))
                }
            }
        }
    }

    private fun write(file: ParcelFileDescriptor, signal: CancellationSignal) {
        val (width, height) = listOf(paper.widthMils, paper.heightMils).map { it * POINTS_PER_INCH / 1_000 }
        val pdf = PdfDocument()
        try {
            printout.pages(width, height).forEachIndexed { index, slices ->
                signal.throwIfCanceled()
                val page = pdf.startPage(PdfDocument.PageInfo.Builder(width, height, index).create())
                printout.draw(page.canvas, slices, index + 1)
                pdf.finishPage(page)
            }
            FileOutputStream(file.fileDescriptor).use(pdf::writeTo)
        } finally {
            pdf.close()
        }
    }
}

private const val POINTS_PER_INCH = 72
