package org.medproof.app.scan

import android.content.Context
import android.graphics.Bitmap
import android.graphics.BitmapFactory
import android.net.Uri
import org.medproof.app.bytesOf

/** Returns the texts of all codes in a photo file. */
fun codesInPhoto(context: Context, file: Uri): List<String> = bytesOf(context, file)?.let(::greyOf)?.let(CodeReader()::allInPhoto).orEmpty()

/** A photo in grey; nothing if the file is none. */
fun greyOf(file: ByteArray): Grey? = decodePhoto(file)?.let(::greyOf)

/** Decodes a photo, or returns null. It is scaled down to `maxPixels` while it is read, and refused above `maxSourcePixels`. */
fun decodePhoto(file: ByteArray, maxPixels: Long = MOST_PIXELS, maxSourcePixels: Long = Long.MAX_VALUE): Bitmap? {
    val size = BitmapFactory.Options().apply { inJustDecodeBounds = true }
    BitmapFactory.decodeByteArray(file, 0, file.size, size)
    if (size.outWidth <= 0 || size.outWidth.toLong() * size.outHeight > maxSourcePixels) return null
    val options = BitmapFactory.Options().apply {
        inSampleSize = generateSequence(1) { it * 2 }.first { size.outWidth.toLong() * size.outHeight / (it * it) <= maxPixels }
    }
    return BitmapFactory.decodeByteArray(file, 0, file.size, options)
}

private fun greyOf(photo: Bitmap): Grey {
    val grey = ByteArray(photo.width * photo.height)
    val row = IntArray(photo.width)
    for (y in 0 until photo.height) {
        photo.getPixels(row, 0, photo.width, 0, y, photo.width, 1)
        row.forEachIndexed { x, colour ->
            val light = (colour shr 16 and 0xFF) * 2 + (colour shr 8 and 0xFF) * 5 + (colour and 0xFF)
            grey[y * photo.width + x] = (light / 8).toByte()
        }
    }
    return Grey(grey, photo.width, photo.height)
}

private const val MOST_PIXELS = 16_000_000L
