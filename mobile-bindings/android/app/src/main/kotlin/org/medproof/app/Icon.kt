package org.medproof.app

import android.graphics.Canvas
import android.graphics.ColorFilter
import android.graphics.Paint
import android.graphics.Path
import android.graphics.PixelFormat
import android.graphics.drawable.Drawable

/** A line icon in a square of 24. [pathOf] reads its figures. */
enum class Icon(vararg val figures: String) {
    SHIELD("12,3 20,6 20,13 17,18 12,21 7,18 4,13 4,6 12,3", "9,12 11,14 15,10"),
    ROUTE("o 5,5,2", "7,5 17,5 19.5,7 19.5,10 17,12 7,12 4.5,14 4.5,17 7,19 17,19", "o 19,19,2"),
    FLAG("5,21 5,4 18,4 15,8.5 18,13 5,13"),
    PERSON("o 12,8,4", "4,21 5,18 8,15.7 12,15 16,15.7 19,18 20,21"),
    FACTORY("3,20 3,9 9,13 9,9 15,13 15,4 20,4 20,20 3,20"),
    TRUCK("4,17 2,17 2,6 14,6 14,17 9,17", "14,9 19,9 22,13 22,17 20,17", "o 6.5,17.5,2.5", "o 17.5,17.5,2.5"),
    BOX("12,3 20,7 20,17 12,21 4,17 4,7 12,3", "4,7 12,11 20,7", "12,11 12,21"),
    CROSS("9,4 15,4 15,9 20,9 20,15 15,15 15,20 9,20 9,15 4,15 4,9 9,9 9,4"),
    ALERT("12,3 22,21 2,21 12,3", "12,10 12,15", "12,18 12,18.1"),
    LEAFLET("5,3 19,3 19,21 5,21 5,3", "9,8 15,8", "9,12 15,12", "9,16 13,16"),
    CLOSE("6,6 18,18", "18,6 6,18"),
    FORWARD("10,7 15,12 10,17"),
    DOWN("7,10 12,15 17,10"),
    UP("7,15 12,10 17,15"),
}

/** An icon in one colour. */
internal class IconDrawable(icon: Icon, colour: Int) : Drawable() {
    private val path = pathOf(icon.figures.asList())
    private val paint = Paint(Paint.ANTI_ALIAS_FLAG).apply {
        color = colour
        style = Paint.Style.STROKE
        strokeWidth = 2f
        strokeCap = Paint.Cap.ROUND
        strokeJoin = Paint.Join.ROUND
    }

    override fun draw(canvas: Canvas) {
        canvas.save()
        canvas.translate(bounds.left.toFloat(), bounds.top.toFloat())
        canvas.scale(bounds.width() / 24f, bounds.height() / 24f)
        canvas.drawPath(path, paint)
        canvas.restore()
    }

    override fun setAlpha(alpha: Int) {
        paint.alpha = alpha
    }

    override fun setColorFilter(filter: ColorFilter?) {
        paint.colorFilter = filter
    }

    @Deprecated("Deprecated in Java")
    override fun getOpacity(): Int = PixelFormat.TRANSLUCENT
}

/** Builds a path from polylines, written `x,y x,y …`, and circles, written `o x,y,radius`. */
internal fun pathOf(figures: List<String>): Path = Path().apply {
    for (figure in figures) {
        val points = figure.removePrefix("o ").split(' ').map { point -> point.split(',').map(String::toFloat) }
        if (figure.startsWith("o ")) {
            val (x, y, radius) = points.single()
            addCircle(x, y, radius, Path.Direction.CW)
        } else {
            points.forEachIndexed { index, (x, y) -> if (index == 0) moveTo(x, y) else lineTo(x, y) }
        }
    }
}
