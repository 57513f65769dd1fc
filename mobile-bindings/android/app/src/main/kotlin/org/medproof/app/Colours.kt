package org.medproof.app

/** The colours of the patient page. Each has a contrast of at least 4.5 to the ground. */
class Colours(isDark: Boolean) {
    val ground = if (isDark) 0xFF14171B.toInt() else 0xFFF3F5F4.toInt()
    val tile = if (isDark) 0xFF20262C.toInt() else 0xFFFFFFFF.toInt()
    val rule = if (isDark) 0xFF39424B.toInt() else 0xFFDDE2E1.toInt()
    val ink = if (isDark) 0xFFF1F3F5.toInt() else 0xFF16191D.toInt()
    val soft = if (isDark) 0xFFB9C1CA.toInt() else 0xFF4B5560.toInt()
    val line = if (isDark) 0xFF8B95A0.toInt() else 0xFF6B7580.toInt()
    val link = if (isDark) 0xFF8AB8FF.toInt() else 0xFF0B4FAE.toInt()

    /** The bar at the top and the main button, both under white text. */
    val bar = 0xFF0B3D3A.toInt()
    val act = if (isDark) 0xFF0F7A6A.toInt() else 0xFF0B6B5D.toInt()
    val actText = if (isDark) 0xFF7FDCCB.toInt() else act
    val onBar = 0xFFFFFFFF.toInt()

    /** What says that all of this is a demonstration, on every screen. */
    val demo = 0xFFFFD45C.toInt()
    val onDemo = 0xFF16191D.toInt()

    private val tones = mapOf(
        "ok" to if (isDark) 0xFF6FDC9D.toInt() else 0xFF00602F.toInt(),
        "warn" to if (isDark) 0xFFFFC35C.toInt() else 0xFF7A4A00.toInt(),
        "bad" to if (isDark) 0xFFFF8F8F.toInt() else 0xFFA3121F.toInt(),
        "note" to if (isDark) 0xFF9CC4F2.toInt() else 0xFF24507F.toInt(),
        "unknown" to if (isDark) 0xFFB3B5FF.toInt() else 0xFF3D3F94.toInt(),
    )

    /** The colour of a message's severity. What says neither good nor bad is grey. */
    fun tone(severity: String): Int = tones[severity] ?: soft

    /** Returns the colour of a verdict's panel, which has white text. */
    fun fill(severity: String): Int = when (severity) {
        "ok" -> 0xFF0A6B39
        "bad" -> 0xFFB3241C
        "warn" -> 0xFF8F5200
        "unknown" -> 0xFF45479B
        "note" -> 0xFF24507F
        else -> 0xFF46525E
    }.toInt()
}
