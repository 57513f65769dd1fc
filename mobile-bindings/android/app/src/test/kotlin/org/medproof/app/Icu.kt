package org.medproof.app

import com.sun.jna.Function
import com.sun.jna.NativeLibrary
import com.sun.jna.ptr.IntByReference

/** This machine's ICU4C. Android implements `java.util.regex` with the same library. */
internal object Icu {
    private val library: NativeLibrary = NativeLibrary.getInstance("icui18n")

    /** Distributions append ICU's major version to every function name. */
    private val suffix: String = (
        listOf("") + (50..200).map {
            "_$it"
        }
        ).first { runCatching { library.getFunction("uregex_open$it") }.isSuccess }

    /** `UREGEX_ERROR_ON_UNKNOWN_ESCAPES`, which Android always sets. */
    private const val FLAGS: Int = 512

    /** Returns the name of ICU's error for the pattern, or null if it compiles. */
    fun errorIn(pattern: String): String? {
        val status = IntByReference(0)
        val utf16 = ShortArray(pattern.length + 1) { pattern.getOrElse(it) { Char.MIN_VALUE }.code.toShort() }
        val regex = function("uregex_open").invokePointer(arrayOf(utf16, pattern.length, FLAGS, null, status))
        if (status.value > 0) return function("u_errorName").invokeString(arrayOf(status.value), false)
        function("uregex_close").invokeVoid(arrayOf(regex))
        return null
    }

    private fun function(name: String): Function = library.getFunction(name + suffix)
}
