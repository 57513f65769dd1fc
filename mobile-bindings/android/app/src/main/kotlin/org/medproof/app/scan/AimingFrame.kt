package org.medproof.app.scan

import android.content.Context
import android.graphics.Canvas
import android.graphics.Color
import android.graphics.Paint
import android.graphics.Path
import android.graphics.RectF
import android.view.View

/** The frame to aim with. It is wide enough for a bar-shaped trace code, and dims the preview around it. */
class AimingFrame(context: Context) : View(context) {
    private val density = resources.displayMetrics.density
    private val window = RectF()
    private val surround = Path()
    private val shade = Paint(Paint.ANTI_ALIAS_FLAG).apply { color = Color.argb(102, 0, 0, 0) }
    private val outline = Paint(Paint.ANTI_ALIAS_FLAG).apply {
        color = Color.WHITE
        style = Paint.Style.STROKE
        strokeWidth = 3 * density
    }

    init {
        importantForAccessibility = IMPORTANT_FOR_ACCESSIBILITY_NO
        minimumHeight = (120 * density).toInt()
    }

    override fun onSizeChanged(width: Int, height: Int, oldWidth: Int, oldHeight: Int) {
        val halfWidth = minOf(width * 0.39f, 208 * density)
        val halfHeight = minOf(halfWidth * 0.8f, height * 0.42f)
        window.set(width / 2f - halfWidth, height / 2f - halfHeight, width / 2f + halfWidth, height / 2f + halfHeight)
        surround.reset()
        surround.addRect(0f, 0f, width.toFloat(), height.toFloat(), Path.Direction.CW)
        surround.addRoundRect(window, 16 * density, 16 * density, Path.Direction.CCW)
    }

    override fun onDraw(canvas: Canvas) {
        canvas.drawPath(surround, shade)
        canvas.drawRoundRect(window, 16 * density, 16 * density, outline)
    }
}
