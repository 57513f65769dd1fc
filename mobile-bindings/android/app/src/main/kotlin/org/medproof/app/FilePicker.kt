package org.medproof.app

import android.app.Activity
import android.content.ActivityNotFoundException
import android.content.Intent
import android.widget.Toast
import org.medproof.app.screens.OpenSaved
import org.medproof.app.screens.Photo
import java.io.File

/**
 * The system's picker for photos and saved answers.
 *
 * Android may destroy the activity, or end the process, while the picker is open. So the request code says what was picked, and an
 * open saved answer waits in a file: it can be too large for a `Bundle`.
 */
internal class FilePicker(private val activity: Activity) {
    private val pendingProof: File get() = File(activity.noBackupFilesDir, "pending.mproof")

    /** Opens the picker for a photo. `carried` is the saved answer to check its code with. */
    fun pickPhoto(carried: ByteArray?) {
        if (carried == null) pendingProof.delete() else pendingProof.writeBytes(carried)
        launch("image/*", PHOTO_REQUEST)
    }

    /** Opens the picker for a saved answer. */
    fun pickSavedAnswer(): Unit = launch("*/*", SAVED_ANSWER_REQUEST)

    /** Opens the picker for a photo that the current screen takes. */
    fun pickAttachment(): Unit = launch("image/*", ATTACHMENT_REQUEST)

    /** Opens the picker for a new file that the current screen writes. */
    fun createFile(name: String, type: String): Unit =
        launch(type, NEW_FILE_REQUEST, Intent(Intent.ACTION_CREATE_DOCUMENT).putExtra(Intent.EXTRA_TITLE, name))

    /** Hands the result of [pickAttachment] or [createFile] to the screen that asked for it. */
    fun deliver(screen: Screen, requestCode: Int, resultCode: Int, result: Intent?) {
        val uri = result?.data?.takeIf { resultCode == Activity.RESULT_OK } ?: return
        if (requestCode == ATTACHMENT_REQUEST) screen.receivePhoto(activity.applicationContext, uri)
        if (requestCode == NEW_FILE_REQUEST) screen.writeFile(activity.applicationContext, uri)
    }

    /** Returns the screen for the picked file, or null if the person cancelled. */
    fun screenFor(requestCode: Int, resultCode: Int, result: Intent?): Screen? {
        val carried = pendingProof.takeIf(File::exists)?.readBytes()
        pendingProof.delete()
        val uri = result?.data?.takeIf { resultCode == Activity.RESULT_OK } ?: return null
        return when (requestCode) {
            PHOTO_REQUEST -> Photo(uri, carried)
            SAVED_ANSWER_REQUEST -> OpenSaved(uri)
            else -> null
        }
    }

    private fun launch(type: String, requestCode: Int, intent: Intent = Intent(Intent.ACTION_GET_CONTENT)) {
        intent.setType(type).addCategory(Intent.CATEGORY_OPENABLE)
        try {
            activity.startActivityForResult(intent, requestCode)
        } catch (_: ActivityNotFoundException) {
            Toast.makeText(activity, Words.of(activity)["app.noPicker"], Toast.LENGTH_LONG).show()
        }
    }

    private companion object {
        const val PHOTO_REQUEST: Int = 1
        const val SAVED_ANSWER_REQUEST: Int = 2
        const val ATTACHMENT_REQUEST: Int = 3
        const val NEW_FILE_REQUEST: Int = 4
    }
}
