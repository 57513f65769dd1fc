package org.medproof.app.screens

import android.content.Context
import android.net.Uri
import org.medproof.app.App
import org.medproof.app.Page
import org.medproof.app.Screen
import org.medproof.app.Words
import org.medproof.app.scan.codesInPhoto

/** The code in a photo: looks for it, and says what was found. */
class Photo(private val file: Uri, private val carried: ByteArray?) : Screen() {
    private var isAsked = false
    private var seen: Found? = null

    override fun title(words: Words) = words["choosePhoto"]

    override fun draw(page: Page, app: App): Unit = page.run {
        title(words["choosePhoto"])
        when (val found = seen) {
            null -> told(words["photoReading"])
            is Found.Shop -> {
                told(words["shopCode"])
                link(words["productOnly"]) { goOnWithProduct(app, found.code) }
            }
            else -> told(words["photoNone"])
        }
        if (seen != null) {
            main(words["choosePhoto"]) { app.choosePhoto(carried) }
            plain(words["typeCode"]) { app.replace(TypeCode(carried)) }
        }
        look(app, into.context.applicationContext)
    }

    private fun look(app: App, context: Context) {
        if (isAsked) return
        isAsked = true
        app.medproof.beside({ codesInPhoto(context, file) }) { codes ->
            val found = found(codes.getOrDefault(emptyList()), carried)
            seen = found
            if (found is Found.Next) host?.replace(found.screen) else redraw()
        }
    }
}
