package org.medproof.app.scan

import android.graphics.ImageFormat
import android.hardware.camera2.CameraAccessException
import android.hardware.camera2.CameraCharacteristics
import android.hardware.camera2.CameraManager
import android.util.Size

/** The camera to scan with, its frame size, and the clockwise angle that turns a frame upright on an unrotated display. */
class CameraSpec(val id: String, val size: Size, val sensorDegrees: Int, private val isFront: Boolean = false) {
    /** Returns the clockwise angle that turns a frame upright for a `Surface.ROTATION_*` value. */
    fun uprightDegrees(displayRotation: Int): Int = (sensorDegrees + displayRotation * (if (isFront) 90 else -90)).mod(360)

    /** Returns the size of a frame once it is upright. */
    fun uprightSize(displayRotation: Int): Size = if (uprightDegrees(displayRotation) % 180 == 0) size else Size(size.height, size.width)

    companion object {
        /** Camera2 guarantees a preview together with a YUV stream only up to 1080p. */
        private const val MAX_WIDTH: Int = 1_920
        private const val MAX_HEIGHT: Int = 1_080

        /** Returns the back camera, else any other, or null if none is usable. */
        fun find(manager: CameraManager): CameraSpec? = try {
            val cameras = manager.cameraIdList.map { it to manager.getCameraCharacteristics(it) }
            cameras
                .sortedBy { (_, camera) -> camera[CameraCharacteristics.LENS_FACING] != CameraCharacteristics.LENS_FACING_BACK }
                .firstNotNullOfOrNull { (id, camera) -> of(id, camera) }
        } catch (_: CameraAccessException) {
            null
        } catch (_: IllegalArgumentException) {
            // A listed camera was unplugged.
            null
        }

        /** Picks the largest size within the guarantee. It prefers 4:3, which uses the whole sensor. */
        internal fun bestSize(sizes: List<Size>): Size? = sizes
            .filter { it.width <= MAX_WIDTH && it.height <= MAX_HEIGHT }
            .maxWithOrNull(compareBy({ it.width * 3 == it.height * 4 }, { it.width * it.height }))

        private fun of(id: String, camera: CameraCharacteristics): CameraSpec? {
            val sizes = camera[CameraCharacteristics.SCALER_STREAM_CONFIGURATION_MAP]?.getOutputSizes(ImageFormat.YUV_420_888)
            val size = bestSize(sizes.orEmpty().toList()) ?: return null
            val isFront = camera[CameraCharacteristics.LENS_FACING] == CameraCharacteristics.LENS_FACING_FRONT
            return CameraSpec(id, size, camera[CameraCharacteristics.SENSOR_ORIENTATION] ?: 0, isFront)
        }
    }
}
