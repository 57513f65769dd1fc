package org.medproof.app.screens

import android.Manifest.permission.CAMERA
import android.graphics.SurfaceTexture
import android.hardware.camera2.CameraManager
import android.os.Handler
import android.os.Looper
import org.medproof.app.App
import org.medproof.app.Page
import org.medproof.app.Screen
import org.medproof.app.Words
import org.medproof.app.say
import org.medproof.app.scan.Camera
import org.medproof.app.scan.CameraSpec
import org.medproof.app.scan.CodeReader
import org.medproof.app.scan.Viewfinder
import org.medproof.app.scan.rotated
import org.medproof.app.service

/** The film of the camera, until it shows the code of a pack. The camera is open only while the screen is in the foreground. */
class Scanning(private val carried: ByteArray?) : Screen() {
    private val main = Handler(Looper.getMainLooper())
    private val reader = CodeReader()
    private var camera: Camera? = null
    private var preview: Preview? = null
    private var surface: SurfaceTexture? = null
    private var isResumed = false
    private var isPermissionAsked = false
    private var isLit = false
    private var status = "cameraStart"
    private var showStatus: () -> Unit = {}

    private class Preview(val manager: CameraManager, val spec: CameraSpec, val view: Viewfinder)

    override fun title(words: Words) = words["cameraTitle"]

    override fun draw(page: Page, app: App): Unit = page.run {
        title(words["cameraTitle"])
        text(words["cameraHint"])
        val told = told(words[status])
        showStatus = { if (told.text.toString() != words[status]) told.say(words[status]) }
        onSurface(null)
        val manager = into.context.service<CameraManager>()
        preview = CameraSpec.find(manager)?.let { spec -> Preview(manager, spec, add(viewfinder(spec), 12)) }
        plain(words["light"]) {
            isLit = !isLit
            camera?.light(isLit)
        }
        plain(words["choosePhoto"]) { app.choosePhoto(carried) }
        plain(words["typeCode"]) { app.replace(TypeCode(carried)) }
    }

    /** Also runs after the permission dialog, and after a visit to the phone's settings. */
    override fun resume(app: App) {
        isResumed = true
        when {
            preview == null -> tell("cameraNone")
            app.isPermitted(CAMERA) -> start()
            isPermissionAsked -> tell("app.cameraRefused")
            else -> {
                isPermissionAsked = true
                app.askPermission(CAMERA)
            }
        }
    }

    override fun pause() {
        isResumed = false
        stop()
    }

    private fun Page.viewfinder(spec: CameraSpec): Viewfinder {
        lateinit var view: Viewfinder
        // The view of a destroyed activity may report its surface after the next one is drawn.
        view = Viewfinder(into.context, spec) { if (preview?.view === view) onSurface(it) }
        return view
    }

    private fun onSurface(now: SurfaceTexture?) {
        stop()
        surface = now
        if (isResumed && host?.isPermitted(CAMERA) == true) start()
    }

    private fun start() {
        if (camera != null) return
        tell("cameraStart")
        val preview = preview ?: return
        val surface = surface ?: return
        lateinit var started: Camera
        val ifCurrent = { act: () -> Unit -> main.post { if (camera === started) act() } }
        started = Camera(preview.manager, preview.spec, { frame ->
            val upright = frame.rotated(preview.spec.uprightDegrees(preview.view.displayRotation))
            val found = runCatching { found(reader.inFrame(upright), carried) }.getOrDefault(Found.Other(false))
            ifCurrent { take(found) }
        }) { ifCurrent { tell("cameraFault") } }
        camera = started
        started.start(surface)
        started.light(isLit)
    }

    private fun stop() {
        camera?.stop()
        camera = null
    }

    private fun take(found: Found) {
        when {
            found is Found.Next -> host?.replace(found.screen)
            found is Found.Shop -> tell("shopCode")
            found is Found.Other && found.isAny -> tell("cameraOther")
            status == "cameraStart" -> tell("cameraLooking")
        }
    }

    private fun tell(label: String) {
        status = label
        showStatus()
    }
}
