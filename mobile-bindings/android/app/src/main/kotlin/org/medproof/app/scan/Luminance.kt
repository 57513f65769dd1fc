package org.medproof.app.scan

import java.nio.Buffer
import java.nio.ByteBuffer

/** Copies the luminance plane of a camera frame. Its rows may be padded to `rowStride` bytes. */
internal fun luminance(plane: ByteBuffer, width: Int, height: Int, rowStride: Int): Grey {
    val pixels = ByteArray(width * height)
    for (row in 0 until height) {
        // Android 8 lacks the overload that returns a ByteBuffer.
        (plane as Buffer).position(row * rowStride)
        plane.get(pixels, row * width, width)
    }
    return Grey(pixels, width, height)
}

/** Rotates clockwise by 0, 90, 180 or 270 degrees. The scanner tries upright barcodes first, and a frame has little time. */
internal fun Grey.rotated(degrees: Int): Grey {
    if (degrees == 0) return this
    val turned = ByteArray(pixels.size)
    for (y in 0 until height) {
        for (x in 0 until width) {
            val target = when (degrees) {
                90 -> x * height + (height - 1 - y)
                180 -> (height - 1 - y) * width + (width - 1 - x)
                else -> (width - 1 - x) * height + y
            }
            turned[target] = pixels[y * width + x]
        }
    }
    return if (degrees == 180) Grey(turned, width, height) else Grey(turned, height, width)
}
