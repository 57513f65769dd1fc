package org.medproof.app.scan

/** Returns the centre of a frame that a view with this ratio of width to height shows. */
internal fun Grey.visiblePart(aspect: Float): Grey {
    val partWidth = Math.round(height * aspect).coerceIn(1, width)
    val partHeight = Math.round(width / aspect).coerceIn(1, height)
    return crop((width - partWidth) / 2, (height - partHeight) / 2, partWidth, partHeight)
}

/** Returns tiles of a `columns` × `rows` grid, and those half a tile between them, so that a code on a border is whole in one. */
internal fun Grey.tiles(columns: Int, rows: Int): Sequence<Grey> = sequence {
    val (tileWidth, tileHeight) = width / columns to height / rows
    if (tileWidth == 0 || tileHeight == 0) return@sequence
    for (row in 0..2 * (rows - 1)) {
        for (column in 0..2 * (columns - 1)) yield(crop(column * tileWidth / 2, row * tileHeight / 2, tileWidth, tileHeight))
    }
}

/** Halves the picture until no side is longer than `maxSide`. */
internal fun Grey.reduced(maxSide: Int): Grey {
    if (maxOf(width, height) <= maxSide || minOf(width, height) < 2) return this
    val halfWidth = width / 2
    val half = ByteArray(halfWidth * (height / 2)) { index ->
        val at = index / halfWidth * 2 * width + index % halfWidth * 2
        ((level(at) + level(at + 1) + level(at + width) + level(at + width + 1)) / 4).toByte()
    }
    return Grey(half, halfWidth, height / 2).reduced(maxSide)
}

private fun Grey.level(index: Int): Int = pixels[index].toInt() and 0xFF

private fun Grey.crop(left: Int, top: Int, partWidth: Int, partHeight: Int): Grey {
    val part = ByteArray(partWidth * partHeight)
    for (y in 0 until partHeight) System.arraycopy(pixels, (top + y) * width + left, part, y * partWidth, partWidth)
    return Grey(part, partWidth, partHeight)
}
