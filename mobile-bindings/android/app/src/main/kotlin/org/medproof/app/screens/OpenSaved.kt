package org.medproof.app.screens

import android.net.Uri
import org.medproof.app.App
import org.medproof.app.Page
import org.medproof.app.Screen
import org.medproof.app.Words
import org.medproof.app.bytesOf
import org.medproof.app.isMessage

/** Reads a saved answer off the main thread, since another app may have to download it first. */
class OpenSaved(private val file: Uri) : Screen() {
    private var isReading: Boolean = false

    override fun title(words: Words): String = words["openSaved"]

    override fun draw(page: Page, app: App) {
        page.title(title(page.words))
        page.told(page.words["app.readingFile"])
        if (isReading) return
        isReading = true
        val context = page.into.context.applicationContext
        app.medproof.beside({ bytesOf(context, file)?.takeIf(::isMessage) }) { result ->
            isReading = false
            val saved = result.getOrNull()
            host?.home(Start(saved, isNoAnswer = saved == null))
        }
    }
}
