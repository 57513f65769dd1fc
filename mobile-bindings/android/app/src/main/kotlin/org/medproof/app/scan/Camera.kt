package org.medproof.app.scan

import android.annotation.SuppressLint
import android.graphics.ImageFormat
import android.graphics.SurfaceTexture
import android.hardware.camera2.CameraCaptureSession
import android.hardware.camera2.CameraDevice
import android.hardware.camera2.CameraManager
import android.hardware.camera2.CaptureRequest
import android.media.ImageReader
import android.os.Handler
import android.os.HandlerThread
import android.util.Log
import android.view.Surface

/**
 * One use of the camera, from [start] to [stop]: a preview for the person, and grey frames for the reader.
 *
 * All work and both callbacks run on one thread. Closing an `ImageReader` frees the memory of its images, so it must not happen while
 * another thread reads one.
 */
class Camera(
    private val manager: CameraManager,
    private val spec: CameraSpec,
    private val frame: (Grey) -> Unit,
    private val failed: () -> Unit,
) {
    private var device: CameraDevice? = null
    private var session: CameraCaptureSession? = null
    private var frames: ImageReader? = null
    private var film: Surface? = null
    private var isLit = false

    @Volatile
    private var isStopped = false

    /** Shows the preview on `view`. The caller has checked the camera permission. */
    @SuppressLint("MissingPermission")
    fun start(view: SurfaceTexture) = post {
        view.setDefaultBufferSize(spec.size.width, spec.size.height)
        film = Surface(view)
        frames = ImageReader.newInstance(spec.size.width, spec.size.height, ImageFormat.YUV_420_888, 2).apply {
            setOnImageAvailableListener({ reader -> trying { read(reader) } }, handler)
        }
        manager.openCamera(spec.id, opened, handler)
    }

    /** Turns its light on or off. */
    fun light(isOn: Boolean) = post {
        isLit = isOn
        capture()
    }

    /** Gives the camera back to other apps. */
    fun stop() {
        isStopped = true
        handler.post(::release)
    }

    private val opened = object : CameraDevice.StateCallback() {
        override fun onOpened(camera: CameraDevice) {
            // Opening takes a while, and the screen may be gone by now.
            if (isStopped) return camera.close()
            device = camera
            @Suppress("DEPRECATION")
            trying { camera.createCaptureSession(surfaces(), configured, handler) }
        }

        override fun onDisconnected(camera: CameraDevice) {
            camera.close()
            fail()
        }

        override fun onError(camera: CameraDevice, error: Int) = onDisconnected(camera)
    }

    private val configured = object : CameraCaptureSession.StateCallback() {
        override fun onConfigured(now: CameraCaptureSession) = trying {
            session = now
            capture()
        }

        override fun onConfigureFailed(now: CameraCaptureSession) = fail()
    }

    private fun surfaces() = listOfNotNull(film, frames?.surface)

    private fun capture() {
        val session = session ?: return
        val request = device?.createCaptureRequest(CameraDevice.TEMPLATE_PREVIEW) ?: return
        surfaces().forEach(request::addTarget)
        request.set(CaptureRequest.CONTROL_AF_MODE, CaptureRequest.CONTROL_AF_MODE_CONTINUOUS_PICTURE)
        request.set(CaptureRequest.FLASH_MODE, if (isLit) CaptureRequest.FLASH_MODE_TORCH else CaptureRequest.FLASH_MODE_OFF)
        session.setRepeatingRequest(request.build(), null, handler)
    }

    private fun read(reader: ImageReader) {
        val grey = reader.acquireLatestImage()?.use { image ->
            image.planes[0].run { luminance(buffer, image.width, image.height, rowStride) }
        }
        grey?.let(frame)
    }

    private fun release() {
        device?.close()
        frames?.close()
        film?.release()
        device = null
        session = null
        frames = null
        film = null
    }

    private fun fail() {
        if (isStopped) return
        isStopped = true
        release()
        failed()
    }

    private fun post(work: () -> Unit) {
        handler.post { trying(work) }
    }

    /** The camera, its permission and the preview's surface may be taken away at any moment. Each throws another exception. */
    private fun trying(work: () -> Unit) {
        try {
            if (!isStopped) work()
        } catch (cause: Exception) {
            Log.w("MedProof", "the camera failed", cause)
            fail()
        }
    }

    internal companion object {
        /** Shared by all uses, so that one closes the camera before the next opens it. */
        val handler by lazy { Handler(HandlerThread("camera").apply { start() }.looper) }
    }
}
