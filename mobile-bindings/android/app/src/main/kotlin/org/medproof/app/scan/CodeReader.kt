package org.medproof.app.scan

import org.medproof.scanner.codesInPicture

/** Finds codes in pictures, by the library `medproof-scanner`. It knows nothing of Android. */
class CodeReader(private val longestForPhotoMs: Int = 10_000) {
    /** The texts of the codes in one frame of a film: the next frame comes soon. */
    fun inFrame(frame: Grey): List<String> = codesIn(frame, LONGEST_FOR_FRAME_MS)

    /** The texts of the codes in a photo, however hard they are to read. */
    fun inPhoto(photo: Grey): List<String> = codesIn(photo, longestForPhotoMs)

    /** Returns every code that can be found. The library stops at a picture's first code, so overlapping tiles get a quick look too. */
    fun allInPhoto(photo: Grey): List<String> {
        val first = inPhoto(photo)
        val deadline = System.nanoTime() + longestForPhotoMs * 1_000_000L
        val reduced = photo.reduced(MAX_TILED_SIDE)
        val tiles = GRIDS.asSequence().flatMap { (columns, rows) -> reduced.tiles(columns, rows) }
        return (first + tiles.takeWhile { System.nanoTime() < deadline }.flatMap { codesIn(it, 0) }).distinct()
    }

    private fun codesIn(picture: Grey, longestMs: Int): List<String> =
        codesInPicture(picture.pixels, picture.width.toUInt(), picture.height.toUInt(), longestMs.toUInt())

    private companion object {
        const val LONGEST_FOR_FRAME_MS = 300
        const val MAX_TILED_SIDE = 2_400
        val GRIDS = listOf(2 to 1, 1 to 2, 2 to 2, 3 to 3)
    }
}
