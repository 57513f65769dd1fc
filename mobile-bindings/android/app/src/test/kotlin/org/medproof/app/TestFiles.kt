package org.medproof.app

import android.graphics.Bitmap
import android.graphics.Color
import android.net.Uri
import com.google.zxing.BarcodeFormat
import com.google.zxing.MultiFormatWriter
import org.robolectric.RuntimeEnvironment
import org.robolectric.Shadows.shadowOf
import java.io.ByteArrayOutputStream

/** Returns the address of another app's file with this content. */
internal fun fileOf(content: ByteArray): Uri = Uri.parse("content://files.example/${content.contentHashCode()}").also {
    shadowOf(RuntimeEnvironment.getApplication().contentResolver).registerInputStreamSupplier(it) { content.inputStream() }
}

/** Draws codes side by side, as a PNG file. */
internal fun photoOf(vararg texts: String, format: BarcodeFormat = BarcodeFormat.QR_CODE): ByteArray {
    val picture = Bitmap.createBitmap(CELL * texts.size, CELL, Bitmap.Config.ARGB_8888).apply { eraseColor(Color.WHITE) }
    texts.forEachIndexed { index, text ->
        val symbol = MultiFormatWriter().encode(text, format, SIDE, SIDE)
        val pixels = IntArray(SIDE * SIDE) { if (symbol[it % SIDE, it / SIDE]) Color.BLACK else Color.WHITE }
        picture.setPixels(pixels, 0, SIDE, index * CELL + (CELL - SIDE) / 2, (CELL - SIDE) / 2, SIDE, SIDE)
    }
    return ByteArrayOutputStream().also { picture.compress(Bitmap.CompressFormat.PNG, 100, it) }.toByteArray()
}

private const val CELL = 300
private const val SIDE = 220
