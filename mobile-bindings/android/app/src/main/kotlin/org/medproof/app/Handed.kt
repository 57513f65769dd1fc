package org.medproof.app

import android.content.Context
import android.content.Intent
import android.net.Uri
import org.medproof.app.screens.Answer
import org.medproof.app.screens.MyMedicines
import org.medproof.app.screens.OpenSaved
import org.medproof.app.screens.Start
import org.medproof.messageFromText
import java.io.IOException

/** What another app hands over: the link of a pack, a text with a code, or a file with a saved answer. */
object Handed {
    /** What a notification asks for. */
    const val MY_MEDICINES = "org.medproof.app.MY_MEDICINES"

    /** The screen to go on with; nothing if the app was just opened. */
    fun of(intent: Intent): Screen? = when (intent.action) {
        Intent.ACTION_VIEW -> intent.data?.let { if (it.scheme == "http" || it.scheme == "https") code(it.toString()) else OpenSaved(it) }
        MY_MEDICINES -> MyMedicines()
        else -> null
    }

    /** A code, which may carry a proof at its end. The host of a link is data: nobody asks it. */
    fun code(text: String): Screen {
        val proof = proofIn(text)
        return if (proof != null && !text.contains("/01/")) Start(proof) else Answer(Pack(text.substringBefore("#mp1="), carried = proof))
    }
}

/** The proof in the text of a QR code or link, if there is one. */
fun proofIn(text: String): ByteArray? {
    val bare = withoutSymbology(text)
    val part = if (bare.startsWith("MP1:")) bare else bare.substringAfter("#", "").takeIf { it.startsWith("mp1=") } ?: return null
    return messageFromText(part)?.takeIf(::isMessage)
}

/** Removes the symbology identifier that a scanner puts in front, such as `]Q1`. */
internal fun withoutSymbology(scan: String): String = scan.replace(Regex("^\\][A-Za-z][0-9A-Za-z]"), "")

/** Every message of MedProof begins so; what is behind it is judged by the verifier. */
fun isMessage(bytes: ByteArray): Boolean = bytes.take(4) == "MPRF".map { it.code.toByte() }

/** What a file holds; nothing if it cannot be read or is larger than any photograph. */
fun bytesOf(context: Context, uri: Uri): ByteArray? = try {
    context.contentResolver.openInputStream(uri)?.use { it.readAtMost(MOST_BYTES) }
} catch (_: IOException) {
    null
} catch (_: SecurityException) {
    null
}

private const val MOST_BYTES = 64 * 1_024 * 1_024
