package org.medproof.app.scan

import android.annotation.SuppressLint
import android.content.Context
import android.graphics.Matrix
import android.graphics.SurfaceTexture
import android.view.Surface
import android.view.TextureView

/** The camera preview, upright and undistorted however the phone is held. `onSurface` gets null when the surface is destroyed. */
@SuppressLint("ViewConstructor")
class Viewfinder(context: Context, private val spec: CameraSpec, private val onSurface: (SurfaceTexture?) -> Unit) :
    TextureView(context),
    TextureView.SurfaceTextureListener {
    /** The display's `Surface.ROTATION_*` value. The camera thread reads it. */
    @Volatile
    var displayRotation: Int = Surface.ROTATION_0
        private set

    /** The ratio of width to height, or null before the first layout. The camera thread reads it. */
    @Volatile
    var aspect: Float? = null
        private set

    init {
        importantForAccessibility = IMPORTANT_FOR_ACCESSIBILITY_NO
        surfaceTextureListener = this
    }

    override fun onSurfaceTextureAvailable(surface: SurfaceTexture, width: Int, height: Int) {
        align()
        onSurface(surface)
    }

    override fun onSurfaceTextureSizeChanged(surface: SurfaceTexture, width: Int, height: Int): Unit = align()

    override fun onSurfaceTextureDestroyed(surface: SurfaceTexture): Boolean {
        onSurface(null)
        return true
    }

    /** A half turn changes neither the configuration nor the size, so only a new frame reveals it. */
    override fun onSurfaceTextureUpdated(surface: SurfaceTexture) {
        if (currentRotation() != displayRotation) align()
    }

    private fun currentRotation(): Int = display?.rotation ?: Surface.ROTATION_0

    private fun align() {
        displayRotation = currentRotation()
        if (width == 0 || height == 0) return
        aspect = width.toFloat() / height
        setTransform(previewTransform(spec, displayRotation, width.toFloat(), height.toFloat()))
    }
}

/**
 * Returns the transform that fills a view with the upright preview, cropped at the edges.
 *
 * A `TextureView` corrects the sensor's orientation but not the display's rotation, and stretches the frame to its own size.
 */
internal fun previewTransform(spec: CameraSpec, displayRotation: Int, width: Float, height: Float): Matrix {
    val natural = spec.uprightSize(Surface.ROTATION_0)
    val upright = spec.uprightSize(displayRotation)
    val scale = maxOf(width / upright.width, height / upright.height)
    return Matrix().apply {
        setScale(scale * natural.width / width, scale * natural.height / height, width / 2, height / 2)
        postRotate(-90f * displayRotation, width / 2, height / 2)
    }
}
