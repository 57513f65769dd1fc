package org.medproof.app

import android.annotation.SuppressLint
import android.content.Context
import android.graphics.Canvas
import android.graphics.Color
import android.graphics.Paint
import android.view.View

/** One stop on the line of a journey: a disc with an icon, or a dot. */
@SuppressLint("ViewConstructor")
internal class JourneyStop(context: Context, icon: Icon?, colour: Int, private val isFirst: Boolean, private val isLast: Boolean) :
    View(context) {
    private val paint = Paint(Paint.ANTI_ALIAS_FLAG).apply { color = colour }
    private val symbol = icon?.let { IconDrawable(it, Color.WHITE) }

    init {
        importantForAccessibility = IMPORTANT_FOR_ACCESSIBILITY_NO
    }

    override fun onDraw(canvas: Canvas) {
        val x = width / 2f
        val y = width * 0.6f
        paint.strokeWidth = width / 14f
        canvas.drawLine(x, if (isFirst) y else 0f, x, if (isLast) y else height.toFloat(), paint)
        canvas.drawCircle(x, y, if (symbol == null) width / 7f else x, paint)
        val half = width * 0.3f
        symbol?.setBounds((x - half).toInt(), (y - half).toInt(), (x + half).toInt(), (y + half).toInt())
        symbol?.draw(canvas)
    }
}
