package org.medproof.app

import java.io.File
import java.util.Properties

/** The labels of the app, and those of the patient page in the checkout. */
internal object Labels {
    fun ofApp(language: String): Map<String, String> {
        val labels = Properties()
        Words::class.java.getResourceAsStream("words-$language.properties")!!.reader().use(labels::load)
        return labels.entries.associate { (key, text) -> key.toString() to text.toString() }
    }

    fun ofPage(language: String): Map<String, String> {
        val sources = File(System.getProperty("medproof.checkout"), "demo-web/src")
        val ui = "../../wasm/npm/src/ui"
        val parts = listOf("shared/card/words", "$ui/answer/words", "$ui/scan/words")
        val folders = parts + listOf("shared/words", "patient/words", "patient/words/kept", "patient/words/screens")
        val prefixes = folders.associateWith { "" } + ("$ui/leaflet/words" to "leaflet.")
        return prefixes.flatMap { (folder, prefix) ->
            val labels = LABEL.findAll(File(sources, "$folder/$language.ts").readText())
            labels.map { prefix + it.groupValues[1] to it.groupValues[2].replace("\\\"", "\"") }
        }.toMap()
    }

    /** Gives each label of the app that the page has too the page's text. */
    fun copyFromPage(language: String) {
        val page = ofPage(language.lowercase())
        val folder = File(System.getProperty("medproof.checkout"), "mobile-bindings/android/app/src/main/resources")
        val file = File(folder, "org/medproof/app/words-$language.properties")
        val lines = file.readLines().map { line -> line.substringBefore('=').let { key -> page[key]?.let { "$key=$it" } } ?: line }
        file.writeText(lines.joinToString("\n", postfix = "\n"))
    }

    private val LABEL = Regex("^ {2}(\\w+):\\s+\"((?:[^\"\\\\]|\\\\.)*)\",$", RegexOption.MULTILINE)
}
