package org.medproof.app

import android.annotation.SuppressLint
import android.content.Context
import android.graphics.Canvas
import android.graphics.Color
import android.graphics.Paint
import android.view.View

/** A drawing of the kind of code to look for on a pack. It encodes nothing. */
@SuppressLint("ViewConstructor")
internal class CodeSample(context: Context, isSquare: Boolean) : View(context) {
    private val rows = if (isSquare) SQUARE.split(' ') else List(SIDE) { BARS }
    private val paint = Paint()

    init {
        importantForAccessibility = IMPORTANT_FOR_ACCESSIBILITY_NO
    }

    override fun onDraw(canvas: Canvas) {
        val cellHeight = (height / (SIDE + 2)).toFloat()
        val columns = rows.first().length
        val cellWidth = if (columns == SIDE) cellHeight else maxOf(1f, (cellHeight / 2.5f).toInt().toFloat())
        val left = ((width - columns * cellWidth) / 2).toInt().toFloat()
        paint.color = Color.WHITE
        canvas.drawRect(left - cellHeight, 0f, left + columns * cellWidth + cellHeight, (SIDE + 2) * cellHeight, paint)
        paint.color = Color.BLACK
        for (y in rows.indices) {
            for (x in 0 until columns) {
                if (rows[y][x] != '#') continue
                canvas.drawRect(left + x * cellWidth, (y + 1) * cellHeight, left + (x + 1) * cellWidth, (y + 2) * cellHeight, paint)
            }
        }
    }
}

private const val SIDE = 12
private const val BARS = "##.#..###.#.##...#..###.##.#...##.#..#.###..#.##..#...###.#.##"
private const val SQUARE = "#.#.#.#.#.#. ##..#.##..## #.##...#.#.. #..#.##.##.# ###..#...##. #.#.###.#..# " +
    "#...#..###.. ##.#..#.#.## #.###.##.... #..#...#.### ##..##.#..#. ############"
