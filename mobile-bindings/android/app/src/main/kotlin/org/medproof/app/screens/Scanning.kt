package org.medproof.app.screens

import android.Manifest.permission.CAMERA
import android.graphics.Color
import android.graphics.SurfaceTexture
import android.hardware.camera2.CameraManager
import android.os.Handler
import android.os.Looper
import android.view.View
import android.view.ViewGroup.LayoutParams.MATCH_PARENT
import android.view.ViewGroup.LayoutParams.WRAP_CONTENT
import android.widget.FrameLayout
import android.widget.LinearLayout
import org.medproof.app.App
import org.medproof.app.Page
import org.medproof.app.Screen
import org.medproof.app.Words
import org.medproof.app.say
import org.medproof.app.scan.AimingFrame
import org.medproof.app.scan.Camera
import org.medproof.app.scan.CameraSpec
import org.medproof.app.scan.CodeReader
import org.medproof.app.scan.Viewfinder
import org.medproof.app.scan.rotated
import org.medproof.app.scan.visiblePart
import org.medproof.app.service

/**
 * The film of the camera, until it shows the code of a pack. With a `collection` it goes on, and adds each pack to that.
 * The camera is open only while the screen is in the foreground.
 */
class Scanning(private val carried: ByteArray?, private val collection: SeveralEntry? = null) : Screen() {
    override val isFullBleed = true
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
        onSurface(null)
        val stage = FrameLayout(into.context).apply { setBackgroundColor(Color.BLACK) }
        into.addView(stage, LinearLayout.LayoutParams(MATCH_PARENT, WRAP_CONTENT, 1f))
        val manager = into.context.service<CameraManager>()
        preview = CameraSpec.find(manager)?.let { spec -> Preview(manager, spec, viewfinder(spec)) }
        preview?.let { stage.addView(it.view, MATCH_PARENT, MATCH_PARENT) }
        val overlay = column(Color.WHITE) {
            shaded { heading(words["cameraTitle"], above = 0) }
            into.addView(AimingFrame(into.context), LinearLayout.LayoutParams(MATCH_PARENT, WRAP_CONTENT, 1f))
            shaded { controls(app) }
        }
        stage.addView(overlay, MATCH_PARENT, MATCH_PARENT)
    }

    private fun Page.shaded(fill: Page.() -> Unit) = add(column(fill = fill), 0).run {
        setBackgroundColor(Color.argb(204, 0, 0, 0))
        setPadding(dp(16), dp(12), dp(16), dp(12))
    }

    private fun Page.controls(app: App) {
        val told = told()
        text(words["cameraHint"], 16f, above = 4)
        val done = collection?.let { main(words["severalDone"]) { app.replace(it.results()) } }
        showStatus = {
            val count = collection?.codes?.size ?: 0
            val message = words[status, "count" to count]
            if (told.text.toString() != message) told.say(message)
            done?.visibility = if (count > 0) View.VISIBLE else View.GONE
        }
        showStatus()
        val photo: Page.() -> Unit = { plain(words["choosePhoto"]) { app.choosePhoto(carried) } }
        val type: Page.() -> Unit = { plain(words["typeCode"]) { if (collection == null) app.replace(TypeCode(carried)) else app.back() } }
        columns(if (collection == null) listOf(photo, type) else listOf(type))
        plain(words["light"]) {
            isLit = !isLit
            camera?.light(isLit)
        }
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
            // A pack outside the preview must not be mistaken for the one that the person aims at.
            val visible = preview.view.aspect?.let(upright::visiblePart) ?: upright
            val codes = runCatching { reader.inFrame(visible) }.getOrDefault(emptyList())
            ifCurrent { take(codes) }
        }) { ifCurrent { tell("cameraFault") } }
        camera = started
        started.start(surface)
        started.light(isLit)
    }

    private fun stop() {
        camera?.stop()
        camera = null
    }

    /** Handles the codes of one frame. */
    internal fun take(codes: List<String>) {
        val found = found(codes, carried)
        when {
            collection != null && packCodes(codes).isNotEmpty() -> {
                collection.add(codes)
                tell("severalScanned")
            }
            found is Found.Next -> if (collection == null) host?.replace(found.screen) else tell("cameraOther")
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
