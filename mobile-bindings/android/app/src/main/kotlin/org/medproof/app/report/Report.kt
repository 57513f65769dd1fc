package org.medproof.app.report

import org.json.JSONArray
import org.json.JSONObject
import org.medproof.Verdict
import java.util.Base64

/** A report about a pack that looks wrong. `photo` comes from [preparePhoto]. */
data class Report(
    val code: String,
    val verdict: Verdict?,
    val proof: ByteArray?,
    val signs: Set<String> = emptySet(),
    val note: String = "",
    val place: String = "",
    val photo: ByteArray? = null,
) {
    /** The optional texts by their field names, without the characters that a node refuses. */
    val texts: Map<String, String>
        get() = mapOf("note" to note.lines().joinToString("\n", transform = ::oneLine), "place" to oneLine(place))
            .mapValues { it.value.trim() }
            .filterValues(String::isNotEmpty)

    val hasDetails: Boolean get() = texts.isNotEmpty() || photo != null

    fun withoutDetails(): Report = copy(note = "", place = "", photo = null)

    /** Builds the body of `POST /v1/reports`. It omits empty fields, which older nodes refuse, and a proof that is too long. */
    fun toRequest(): JSONObject = toJson(proof?.takeIf { it.size <= MAX_PROOF_BYTES }).apply { if (photo != null) put("with_photo", true) }

    /** Builds the content of a saved report, with its photo. */
    fun toFile(): String =
        toJson(proof).put("photo", photo?.let { "data:image/jpeg;base64,${Base64.getEncoder().encodeToString(it)}" }).toString(2)

    private fun toJson(proof: ByteArray?): JSONObject = JSONObject(texts)
        .put("code", code)
        .put("signs", JSONArray(signs))
        .put("overall", verdict?.overall ?: JSONObject.NULL)
        .put("reasons", JSONArray(verdict?.reasons.orEmpty()))
        .put("proof", proof?.let { "mp1=${Base64.getUrlEncoder().withoutPadding().encodeToString(it)}" } ?: JSONObject.NULL)

    companion object {
        /** Limits in Unicode code points. */
        const val MAX_NOTE_LENGTH: Int = 1_000
        const val MAX_PLACE_LENGTH: Int = 200

        /** A request may have 64 KiB in all. */
        private const val MAX_PROOF_BYTES = 40_000
    }
}

private fun oneLine(text: String): String =
    text.map { if (it.isISOControl() || it in '\u2028'..'\u202E' || it in '\u2066'..'\u2069') ' ' else it }.joinToString("")
