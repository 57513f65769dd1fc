package org.medproof.app

import android.app.Activity
import android.content.Intent
import android.graphics.Bitmap
import android.graphics.Canvas
import android.graphics.Rect
import android.graphics.drawable.ColorDrawable
import android.net.Uri
import android.os.Bundle
import android.os.Looper
import android.view.View
import android.view.View.MeasureSpec
import android.view.ViewGroup
import android.widget.CheckBox
import android.widget.EditText
import android.widget.TextView
import org.junit.Assert.assertTrue
import org.robolectric.Robolectric
import org.robolectric.Shadows.shadowOf
import org.robolectric.android.controller.ActivityController
import org.robolectric.util.ReflectionHelpers
import org.robolectric.util.ReflectionHelpers.ClassParameter
import java.io.File
import java.time.Duration

/** Somebody who uses the app: sees its text, presses what says something, and types. */
class Person(intent: Intent? = null) : AutoCloseable {
    private var controller: ActivityController<MainActivity> = Robolectric.buildActivity(MainActivity::class.java, intent).setup()
    val activity: MainActivity get() = controller.get()

    /** All text that stands open, in its order. */
    val text: List<String> get() = views().filterIsInstance<TextView>().map { it.text.toString() }.filter(String::isNotEmpty)

    /** Waits until some text has `words` in it, and answers that. */
    fun sees(words: String): String {
        until("`$words`") { text.any { words in it } }
        return text.first { words in it }
    }

    /** Lets the app work until something is so. */
    fun until(wanted: String, isSo: () -> Boolean) {
        val end = System.nanoTime() + LONGEST_NS
        while (System.nanoTime() < end) {
            shadowOf(Looper.getMainLooper()).idle()
            if (isSo()) return
            Thread.sleep(5)
        }
        throw AssertionError("there is no $wanted, but:\n${text.joinToString("\n")}")
    }

    fun press(label: String) {
        sees(label)
        val button = views().filterIsInstance<TextView>().last { it.isClickable && label in it.text }
        // A check box toggles without a click listener.
        assertTrue("$label can be pressed", button.performClick() || button is CheckBox)
        shadowOf(Looper.getMainLooper()).idle()
    }

    /** Types into the field with this name. */
    fun type(name: String, typed: String) = field(name).setText(typed)

    /** What stands in the field with this name. */
    fun typed(name: String) = field(name).text.toString()

    /** Moves the app's clock on, and lets its timers run. */
    fun waitFor(time: Duration) {
        val before = Clock.nowMs
        Clock.nowMs = { before() + time.toMillis() }
        shadowOf(Looper.getMainLooper()).idleFor(time)
    }

    /** Turns the phone. */
    fun turn() {
        controller.recreate()
    }

    /** Switches to another app. */
    fun leave() {
        controller.pause().stop()
    }

    /** Returns from another app. */
    fun comeBack() {
        controller.restart().resume()
    }

    /** Replaces the activity as Android does after it ended the process: only the saved `Bundle` is left. */
    fun loseProcess() {
        val state = Bundle()
        controller.pause().stop().saveInstanceState(state).destroy()
        Demonstration.awaitIdle()
        Medproof.use(null)
        controller = Robolectric.buildActivity(MainActivity::class.java).setup(state)
    }

    /** Returns the visible views of a class. */
    fun <T : View> all(type: Class<T>): List<T> = views().filterIsInstance(type)

    /** Returns true if some text has the colour of good news. */
    fun seesGreen(): Boolean = tone == "ok" || all(TextView::class.java).any { it.currentTextColor == Colours(false).tone("ok") }

    /** The severity whose colour fills the verdict's panel, or null without a panel. */
    val tone: String?
        get() {
            val fills = views().mapNotNull { (it.background as? ColorDrawable)?.color }
            return listOf("ok", "bad", "warn", "unknown", "note", "cannot-tell").find { Colours(false).fill(it) in fills }
        }

    /** Types a whole code, as a hand scanner does, and goes on. */
    fun enter(scan: String, words: Words = Words("en")) {
        press(words["typeCode"])
        type(words["product"], scan)
        press(words["goOn"])
    }

    /** Returns true if the text is visible without scrolling, on a phone whose own bars take 48 dp. */
    fun seesWithoutScrolling(words: String): Boolean {
        sees(words)
        val root = layOut() as ViewGroup
        val view = all(TextView::class.java).first { words in it.text }
        val bottom = Rect(0, 0, view.width, view.height).also { root.offsetDescendantRectToMyCoords(view, it) }.bottom
        return bottom <= activity.resources.configuration.screenHeightDp * density - root.getChildAt(2).height - 48 * density
    }

    /** Presses a button that opens the system's picker, and returns the request code. */
    fun openPicker(label: String): Int {
        press(label)
        return shadowOf(activity).nextStartedActivityForResult.requestCode
    }

    /** Picks a file in the system's picker. */
    fun pick(requestCode: Int, file: Uri) {
        ReflectionHelpers.callInstanceMethod<Any?>(
            activity,
            "onActivityResult",
            ClassParameter.from(Integer.TYPE, requestCode),
            ClassParameter.from(Integer.TYPE, Activity.RESULT_OK),
            ClassParameter.from(Intent::class.java, Intent().setData(file)),
        )
    }

    /** What somebody with weak eyes, a shaking hand or a screen reader needs of every screen. */
    fun canUseAll() {
        layOut()
        for (view in views()) {
            if (view is TextView && view.layout != null) {
                val cut = (0 until view.layout.lineCount).any { view.layout.getEllipsisCount(it) > 0 || view.layout.getLineMax(it) > view.width + 1 }
                assertTrue("`${view.text}` is cut off", !cut && view.layout.height <= view.height)
            }
            if (!view.isClickable) continue
            assertTrue("`${name(view)}` is too small to press", view.height >= SMALLEST_DP * density && view.width >= SMALLEST_DP * density)
            val isNamed = name(view).isNotBlank() || views().any { it.labelFor == view.id && view.id != View.NO_ID }
            assertTrue("something that can be pressed has no name", isNamed)
        }
    }

    /** Saves a picture of the whole screen, as far down as it goes, where pictures are wanted. */
    fun picture(name: String) {
        if (System.getProperty("medproof.pictures").isNullOrEmpty()) return
        val root = layOut()
        val picture = Bitmap.createBitmap(root.width, root.height, Bitmap.Config.ARGB_8888)
        root.draw(Canvas(picture))
        picture(name, picture)
    }

    /** Saves a picture of something other than the screen, where pictures are wanted. */
    fun picture(name: String, picture: Bitmap) {
        val folder = System.getProperty("medproof.pictures").orEmpty().ifEmpty { return }
        File(folder).mkdirs()
        File(folder, "app-$name.png").outputStream().use { picture.compress(Bitmap.CompressFormat.PNG, 100, it) }
    }

    override fun close() {
        Clock.nowMs = System::currentTimeMillis
        controller.pause().stop().destroy()
    }

    /** As on a phone that is as long as the screen's content. */
    private fun layOut(): View {
        val root = requireNotNull(activity.findViewById<ViewGroup>(android.R.id.content)).getChildAt(0)
        val width = MeasureSpec.makeMeasureSpec(activity.resources.displayMetrics.widthPixels, MeasureSpec.EXACTLY)
        val scroll = (root as ViewGroup).getChildAt(1) as ViewGroup
        scroll.measure(width, MeasureSpec.makeMeasureSpec(0, MeasureSpec.UNSPECIFIED))
        val others = (0 until root.childCount).filter { it != 1 }.sumOf { root.getChildAt(it).apply { measure(width, 0) }.measuredHeight }
        val height = maxOf(activity.resources.displayMetrics.heightPixels, scroll.getChildAt(0).measuredHeight + others)
        root.measure(width, MeasureSpec.makeMeasureSpec(height, MeasureSpec.EXACTLY))
        root.layout(0, 0, root.measuredWidth, root.measuredHeight)
        return root
    }

    private fun field(name: String): EditText {
        val label = views().filterIsInstance<TextView>().first { it.text.toString() == name }
        return requireNotNull(activity.findViewById(label.labelFor))
    }

    private val density get() = activity.resources.displayMetrics.density

    private fun name(view: View) = (view.contentDescription ?: (view as? TextView)?.text ?: "").toString()

    private fun views(from: View = activity.window.decorView): List<View> = when {
        from.visibility != View.VISIBLE -> emptyList()
        from is ViewGroup -> listOf(from) + (0 until from.childCount).flatMap { views(from.getChildAt(it)) }
        else -> listOf(from)
    }

    private companion object {
        const val LONGEST_NS = 30_000_000_000
        const val SMALLEST_DP = 48
    }
}
