package org.medproof

import com.google.gson.JsonObject
import com.google.gson.JsonParser
import java.io.File
import java.io.IOException

/** Replays one step of the answer vectors through a transport and a clock. */
class Replay(var step: JsonObject) : Transport {
    val scans: List<String> get() = step["scans"].asJsonArray.map { it.asString }

    fun connect(language: String = "en", memory: Memory? = null, transport: Transport = this): MedProof =
        MedProof.connect(anchor, listOf(vectors.text("node")), language, memory, transport) { step["now_ms"].asLong }

    override suspend fun send(question: Question): Reply {
        val response = step["responses"].asJsonObject[question.url]?.asJsonObject ?: throw IOException("not recorded")
        val body = vectors["bodies"].asJsonArray[response["body"].asInt].bytes()
        val status = response["status"].asInt
        if (status < 300) return Reply.Answered(body)
        val problem = JsonParser.parseString(body.decodeToString()) as? JsonObject
        return Reply.Refused(status.toUShort(), problem?.get("type")?.asString, problem?.get("bits")?.asInt?.toUInt())
    }

    companion object {
        private val vectors = JsonParser.parseString(File(Vectors.folder, "answers/answers.json").readText()).asJsonObject
        val anchor = vectors.bytes("anchor")

        /** The steps of each case, by its name. */
        val cases: Map<String, List<JsonObject>> = vectors["cases"].asJsonArray.map { it.asJsonObject }
            .associate { case -> case.text("name") to case["steps"].asJsonArray.map { it.asJsonObject } }

        /** Returns the first check of a pack whose batch is recalled. */
        fun ofRecall(): Replay {
            val checks = cases.values.map { it.first() }.filter { it.text("call") == "check" }
            return Replay(checks.first { !it["expected"].asJsonObject["en"].asJsonArray[0].asJsonObject["cause"].isJsonNull })
        }
    }
}
