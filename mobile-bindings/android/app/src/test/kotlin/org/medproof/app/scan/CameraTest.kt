package org.medproof.app.scan

import android.Manifest.permission.CAMERA
import android.graphics.ImageFormat
import android.graphics.SurfaceTexture
import android.hardware.camera2.CameraCharacteristics
import android.hardware.camera2.CameraManager
import android.media.ImageReader
import android.util.Size
import android.view.Surface
import android.widget.ScrollView
import org.junit.Assert.assertArrayEquals
import org.junit.Assert.assertEquals
import org.junit.Assert.assertTrue
import org.junit.Before
import org.junit.Test
import org.junit.runner.RunWith
import org.medproof.app.Medproof
import org.medproof.app.Person
import org.medproof.app.service
import org.robolectric.RobolectricTestRunner
import org.robolectric.RuntimeEnvironment
import org.robolectric.Shadows.shadowOf
import org.robolectric.annotation.Config
import org.robolectric.annotation.GraphicsMode
import org.robolectric.annotation.Implementation
import org.robolectric.annotation.Implements
import org.robolectric.shadow.api.Shadow
import org.robolectric.shadows.ShadowCameraCharacteristics
import org.robolectric.shadows.ShadowCameraManager
import org.robolectric.shadows.ShadowImageReader
import org.robolectric.shadows.StreamConfigurationMapBuilder
import org.robolectric.util.ReflectionHelpers
import java.nio.ByteBuffer
import java.util.concurrent.CopyOnWriteArrayList
import java.util.concurrent.CountDownLatch

/** The scanning screen with Robolectric's camera, which sends no frames and has no capture sessions before API 28. */
@RunWith(RobolectricTestRunner::class)
@GraphicsMode(GraphicsMode.Mode.NATIVE)
@Config(sdk = [26, 35], qualifiers = "w360dp-h740dp-xhdpi", shadows = [RecordingImageReader::class])
class CameraTest {
    private val app = RuntimeEnvironment.getApplication()
    private val spec: CameraSpec = CameraSpec("0", Size(640, 480), 90)

    @Before
    fun addACamera() {
        Medproof.use(null)
        RecordingImageReader.closingThreads.clear()
        val camera = ShadowCameraCharacteristics.newCameraCharacteristics()
        val sizes = StreamConfigurationMapBuilder.newBuilder().addOutputSize(ImageFormat.YUV_420_888, spec.size).addOutputSize(spec.size)
        shadowOf(camera).set(CameraCharacteristics.SCALER_STREAM_CONFIGURATION_MAP, sizes.build())
        shadowOf(camera).set(CameraCharacteristics.SENSOR_ORIENTATION, spec.sensorDegrees)
        shadowOf(app.service<CameraManager>()).addCamera(spec.id, camera)
        shadowOf(app).grantPermissions(CAMERA)
    }

    @Test
    @Config(sdk = [35])
    fun theCameraIsOpenOnlyInTheForeground(): Unit = Person().use { person ->
        person.press("Scan the pack")
        person.providesSurface()
        assertEquals(1, openCameras())
        person.leave()
        assertEquals(0, openCameras())
        person.comeBack()
        assertEquals(1, openCameras())
        person.turn()
        person.providesSurface()
        assertEquals(1, openCameras())
        person.press("Type the code")
        assertEquals(0, openCameras())
        assertEquals(List(3) { Camera.handler.looper.thread }, RecordingImageReader.closingThreads)
    }

    @Test
    fun aCameraThatOpensAfterTheStopIsClosed() {
        val stopped = CountDownLatch(1)
        val requested = CountDownLatch(1)
        val queued = CountDownLatch(1)
        val camera = Camera(app.service<CameraManager>(), spec, {}, {})
        Camera.handler.post { queued.await() }
        camera.start(SurfaceTexture(0))
        Camera.handler.post {
            requested.countDown()
            stopped.await()
        }
        queued.countDown()
        requested.await()
        camera.stop()
        stopped.countDown()
        assertEquals(0, openCameras())
        assertEquals(1, cameras().size)
    }

    @Test
    @Config(sdk = [35])
    fun aLostCameraIsReportedAndOpenedAgainOnReturn(): Unit = Person().use { person ->
        person.press("Scan the pack")
        person.providesSurface()
        assertEquals(1, openCameras())
        shadowOf(app.service<CameraManager>()).triggerDisconnect()
        person.sees("The camera could not be started")
        person.leave()
        person.comeBack()
        assertEquals(1, openCameras())
    }

    @Test
    @Config(sdk = [35])
    fun thePermissionIsAskedOnceAndCountsWhenItIsGivenLater(): Unit = Person().use { person ->
        shadowOf(app).denyPermissions(CAMERA)
        person.press("Scan the pack")
        assertArrayEquals(arrayOf(CAMERA), shadowOf(person.activity).lastRequestedPermission.requestedPermissions)
        person.turn()
        person.providesSurface()
        person.sees("This app may not use the camera")
        assertEquals(0, openCameras())
        person.leave()
        shadowOf(app).grantPermissions(CAMERA)
        person.comeBack()
        assertEquals(1, openCameras())
    }

    @Test
    fun thePreviewFillsTheScreenBehindAnAimingFrame(): Unit = Person().use { person ->
        person.press("Scan the pack")
        person.sees("20-digit trace barcode")
        person.canUseAll()
        person.picture("camera")
        val (preview, scroll) = person.all(Viewfinder::class.java).single() to person.all(ScrollView::class.java).single()
        assertEquals(scroll.width to scroll.height, preview.width to preview.height)
        assertTrue(person.all(AimingFrame::class.java).single().height > preview.height / 3)
    }

    @Test
    fun onlyTheVisiblePartOfAFrameIsRead() {
        val frame = Grey(ByteArray(8) { it.toByte() }, 4, 2)
        assertEquals("1256", frame.visiblePart(1f).pixels.joinToString(""))
        assertEquals(8, frame.visiblePart(2f).pixels.size)
    }

    @Test
    fun thePreviewIsUprightAndKeepsItsProportions() {
        // The corner that is top left on an unrotated display, in a square view of 480 pixels.
        val corners = mapOf(
            Surface.ROTATION_0 to floatArrayOf(0f, -80f),
            Surface.ROTATION_90 to floatArrayOf(-80f, 480f),
            Surface.ROTATION_180 to floatArrayOf(480f, 560f),
            Surface.ROTATION_270 to floatArrayOf(560f, 0f),
        )
        for ((rotation, expected) in corners) {
            val corner = floatArrayOf(0f, 0f).also(previewTransform(spec, rotation, 480f, 480f)::mapPoints)
            assertArrayEquals(expected, corner, 0.01f)
        }
    }

    @Test
    fun aFrameLosesItsPaddingAndIsTurnedUpright() {
        val frame = luminance(ByteBuffer.wrap(byteArrayOf(1, 2, 3, 0, 4, 5, 6)), 3, 2, 4)
        val upright = (0..3).map { frame.rotated(spec.uprightDegrees(it)) }
        assertEquals(listOf("415263", "123456", "362514", "654321"), upright.map { it.pixels.joinToString("") })
        assertEquals(listOf(2, 3, 2, 3), upright.map { it.width })
    }

    @Test
    fun theFrameSizeIsTheLargestThatEveryCameraGuarantees() {
        assertEquals(Size(1440, 1080), CameraSpec.bestSize(listOf(Size(1600, 1200), Size(1920, 1080), Size(1440, 1080), Size(640, 480))))
        assertEquals(Size(1280, 720), CameraSpec.bestSize(listOf(Size(176, 144), Size(1280, 720))))
    }

    /** Robolectric draws no `TextureView`, so the test reports the surface. */
    private fun Person.providesSurface(): Unit = all(Viewfinder::class.java).single().onSurfaceTextureAvailable(SurfaceTexture(0), 1, 1)

    private fun cameras(): List<Any> = ReflectionHelpers.getStaticField<Set<Any>>(
        ShadowCameraManager::class.java,
        "createdCameras",
    ).toList()

    private fun openCameras(): Int {
        shadowOf(Camera.handler.looper).idle()
        return cameras().count { !ReflectionHelpers.getField<Boolean>(Shadow.extract<Any>(it), "closed") }
    }
}

/** Records the threads that close an `ImageReader`. */
@Implements(ImageReader::class)
class RecordingImageReader : ShadowImageReader() {
    @Implementation
    override fun close() {
        // The finalizer closes every reader once more.
        if (Thread.currentThread().name != "Finalizer") closingThreads += Thread.currentThread()
        super.close()
    }

    companion object {
        val closingThreads: MutableList<Thread> = CopyOnWriteArrayList()
    }
}
