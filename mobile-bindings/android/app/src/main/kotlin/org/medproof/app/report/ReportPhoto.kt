// The platform's ExifInterface is safe from API 25 on; lint recommends AndroidX's for older versions.
@file:SuppressLint("ExifInterface")

package org.medproof.app.report

import android.annotation.SuppressLint
import android.graphics.Bitmap
import android.graphics.Canvas
import android.graphics.Color
import android.graphics.Matrix
import android.graphics.Paint
import android.graphics.RectF
import android.media.ExifInterface
import org.medproof.app.scan.decodePhoto
import java.io.ByteArrayOutputStream
import java.io.IOException

/** Turns a photo upright, scales it and encodes its pixels as a new JPEG, without metadata. Returns null if it is unreadable. */
fun preparePhoto(file: ByteArray): ByteArray? {
    val photo = decodePhoto(file) ?: return null
    val matrix = uprightMatrix(file)
    return generateSequence(MAX_SIDE) { it / 2 }.take(2).firstNotNullOfOrNull { side ->
        val picture = redrawn(photo, matrix, side)
        QUALITIES.asSequence().map { jpeg(picture, it) }.find { it.size <= MAX_BYTES }
    }
}

/** Draws onto a new bitmap, which drops the colour profile and the gain map that a decoded one may carry. */
private fun redrawn(photo: Bitmap, upright: Matrix, maxSide: Int): Bitmap {
    val scale = minOf(1f, maxSide.toFloat() / maxOf(photo.width, photo.height))
    val matrix = Matrix(upright).apply { postScale(scale, scale) }
    val bounds = RectF(0f, 0f, photo.width.toFloat(), photo.height.toFloat()).also(matrix::mapRect)
    matrix.postTranslate(-bounds.left, -bounds.top)
    val (width, height) = listOf(bounds.width(), bounds.height()).map { maxOf(1, Math.round(it)) }
    return Bitmap.createBitmap(width, height, Bitmap.Config.ARGB_8888).also {
        Canvas(it).apply { drawColor(Color.WHITE) }.drawBitmap(photo, matrix, Paint(Paint.FILTER_BITMAP_FLAG))
    }
}

private fun uprightMatrix(file: ByteArray): Matrix {
    val orientation = try {
        ExifInterface(file.inputStream()).getAttributeInt(ExifInterface.TAG_ORIENTATION, ExifInterface.ORIENTATION_NORMAL)
    } catch (_: IOException) {
        ExifInterface.ORIENTATION_NORMAL
    }
    val (degrees, isMirrored) = when (orientation) {
        ExifInterface.ORIENTATION_FLIP_HORIZONTAL -> 0f to true
        ExifInterface.ORIENTATION_ROTATE_180 -> 180f to false
        ExifInterface.ORIENTATION_FLIP_VERTICAL -> 180f to true
        ExifInterface.ORIENTATION_TRANSPOSE -> 90f to true
        ExifInterface.ORIENTATION_ROTATE_90 -> 90f to false
        ExifInterface.ORIENTATION_TRANSVERSE -> 270f to true
        ExifInterface.ORIENTATION_ROTATE_270 -> 270f to false
        else -> 0f to false
    }
    return Matrix().apply {
        setRotate(degrees)
        if (isMirrored) postScale(-1f, 1f)
    }
}

private fun jpeg(picture: Bitmap, quality: Int): ByteArray =
    ByteArrayOutputStream().also { picture.compress(Bitmap.CompressFormat.JPEG, quality, it) }.toByteArray()

private const val MAX_SIDE = 1_600
private const val MAX_BYTES = 500_000
private val QUALITIES = listOf(80, 60, 40)
