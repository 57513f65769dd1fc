package org.medproof

import java.lang.reflect.Modifier
import java.time.Instant

/** Converts the answer to maps, lists and scalars for any JSON library. Enums become kebab-case text, and times ISO 8601. */
fun Assessment.toMap(): Map<String, Any?> = fieldsOf(this)

/** Converts the overview as [Assessment.toMap] does. */
fun Overview.toMap(): Map<String, Any?> = fieldsOf(this)

/** Converts the result of a search as [Assessment.toMap] does. */
fun RecallSearch.toMap(): Map<String, Any?> = fieldsOf(this)

/** Converts a saved answer as [Assessment.toMap] does. [Stored.fromMap] reads it back. */
fun Stored.toMap(): Map<String, Any?> = fieldsOf(this)

/** Uses reflection because the records are generated. The library's R8 rules keep their fields. */
private fun fieldsOf(record: Any): Map<String, Any?> = record.javaClass.declaredFields
    .filterNot { Modifier.isStatic(it.modifiers) }
    .associate { field -> field.name to plain(field.apply { isAccessible = true }.get(record)) }

private fun plain(value: Any?): Any? = when (value) {
    null, is String, is Boolean, is Number -> value
    is UByte -> value.toInt()
    is UInt -> value.toLong()
    is Instant -> value.toString()
    is Enum<*> -> value.name.lowercase().replace('_', '-')
    is List<*> -> value.map(::plain)
    else -> fieldsOf(value)
}

internal fun readStored(map: Map<*, *>) = Stored(
    scan = requireNotNull(map.field<String>("scan")) { "`scan` is missing" },
    facts = requireNotNull(map.field<String>("facts")) { "`facts` is missing" },
    replies = map.field<Map<*, *>>("replies")?.let(::readReplies) ?: Replies(),
    knownTo = map.field("knownTo"),
)

private fun readReplies(map: Map<*, *>) = Replies(
    purpose = map.field<String>("purpose")?.let { Purpose.valueOf(it.uppercase()) },
    confirmedDate = map.field("confirmedDate"),
    denied = map.field("denied") ?: false,
    typed = map.field("typed") ?: false,
    compared = map.field("compared") ?: false,
    saved = map.field("saved") ?: false,
    expectedProduct = map.field("expectedProduct"),
    hospital = map.field<Map<*, *>>("hospital")?.let(::readHospital),
)

private fun readHospital(map: Map<*, *>) = HospitalRecord(
    dispensedDate = map.field("dispensedDate"),
    split = map.field("split") ?: false,
    recallReason = map.field<Number>("recallReason")?.toInt()?.toUByte(),
    expiryDate = map.field("expiryDate"),
    unreachable = map.field("unreachable") ?: false,
)

private inline fun <reified T : Any> Map<*, *>.field(name: String): T? =
    get(name)?.let { requireNotNull(it as? T) { "`$name` has the wrong type" } }
