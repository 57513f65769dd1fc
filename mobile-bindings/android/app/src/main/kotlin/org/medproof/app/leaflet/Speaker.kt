package org.medproof.app.leaflet

import android.content.Context
import android.os.Handler
import android.os.Looper
import android.speech.tts.TextToSpeech
import android.speech.tts.UtteranceProgressListener
import java.util.Locale

/** A text to read aloud, and its language. */
internal class Utterance(val text: String, val locale: Locale)

/** The reason why reading ended early: a label, and the language that it names. */
internal class SpeechFailure(val label: String, val locale: Locale)

/** One reading aloud with the phone's speech engine. `onEnd` runs on the main thread, unless [stop] came first. */
internal class Speaker(
    context: Context,
    private val utterances: Iterator<Utterance>,
    private var locale: Locale,
    private val onEnd: (SpeechFailure?) -> Unit,
) {
    private val main = Handler(Looper.getMainLooper())
    private var isStopped = false
    private val engine: TextToSpeech = TextToSpeech(context.applicationContext) { status -> post { start(status) } }

    /** Stops reading and releases the engine. */
    fun stop() {
        isStopped = true
        engine.stop()
        engine.shutdown()
    }

    private fun start(status: Int) {
        if (status != TextToSpeech.SUCCESS || !selectVoice(locale)) return end("leaflet.noVoice")
        engine.setOnUtteranceProgressListener(Listener())
        speakNext()
    }

    private fun speakNext() {
        if (!utterances.hasNext()) return end(null)
        val next = utterances.next()
        if (next.locale != locale && !selectVoice(next.locale)) return end("leaflet.noVoice")
        if (engine.speak(next.text, TextToSpeech.QUEUE_ADD, null, "leaflet") != TextToSpeech.SUCCESS) end("leaflet.aloudFailed")
    }

    /** Selects an offline voice. An online one would tell its provider which medicine this is. */
    private fun selectVoice(wanted: Locale): Boolean {
        locale = wanted
        // Engines ignore a script, and choose between Mandarin and Cantonese by country.
        val spoken = if (wanted.language == "zh") Locale.CHINA else wanted
        if (engine.setLanguage(spoken) < TextToSpeech.LANG_AVAILABLE) return false
        if (engine.voice?.isNetworkConnectionRequired != true) return true
        val offline = engine.voices.orEmpty().find { it.locale.language == wanted.language && !it.isNetworkConnectionRequired }
        return offline != null && engine.setVoice(offline) == TextToSpeech.SUCCESS
    }

    private fun end(failure: String?) {
        stop()
        onEnd(failure?.let { SpeechFailure(it, locale) })
    }

    private fun post(action: () -> Unit) {
        main.post { if (!isStopped) action() }
    }

    private inner class Listener : UtteranceProgressListener() {
        override fun onStart(id: String?) = Unit

        override fun onDone(id: String?) = post(::speakNext)

        override fun onStop(id: String?, isInterrupted: Boolean) = post { end("leaflet.aloudFailed") }

        @Deprecated("Deprecated in Java")
        override fun onError(id: String?) = post { end("leaflet.aloudFailed") }
    }
}
