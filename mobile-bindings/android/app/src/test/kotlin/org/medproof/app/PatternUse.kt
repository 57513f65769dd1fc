package org.medproof.app

import org.objectweb.asm.ClassReader
import org.objectweb.asm.Type
import org.objectweb.asm.tree.ClassNode
import org.objectweb.asm.tree.LdcInsnNode
import org.objectweb.asm.tree.MethodInsnNode
import org.objectweb.asm.tree.MethodNode
import org.objectweb.asm.tree.analysis.Analyzer
import org.objectweb.asm.tree.analysis.SourceInterpreter
import java.io.File
import java.util.zip.ZipFile

/** A call in bytecode that compiles a regular expression. `pattern` is null if it is not a string literal. */
internal data class PatternUse(val place: String, val pattern: String?)

/** Returns the uses in a jar, or in a class file or a folder of them. */
internal fun patternUses(classes: File): List<PatternUse> {
    require(classes.exists()) { "$classes is not built" }
    if (classes.extension !=
        "jar"
    ) {
        return classes.walk().filter { it.extension == "class" }.flatMap { patternUses(it.readBytes()) }.toList()
    }
    return ZipFile(classes).use { jar ->
        jar.entries().toList().filter { it.name.endsWith(".class") }.flatMap { patternUses(jar.getInputStream(it).readBytes()) }
    }
}

/** Returns the uses in one class. */
internal fun patternUses(bytecode: ByteArray): List<PatternUse> {
    val type = ClassNode().also { ClassReader(bytecode).accept(it, ClassReader.SKIP_DEBUG) }
    return type.methods.flatMap { usesIn(type.name, it) }
}

private fun usesIn(owner: String, method: MethodNode): List<PatternUse> {
    val calls = method.instructions.filterIsInstance<MethodInsnNode>().filter(::takesPattern)
    if (calls.isEmpty()) return emptyList()
    val frames = Analyzer(SourceInterpreter()).analyze(owner, method)
    return calls.flatMap { call ->
        val frame = frames[method.instructions.indexOf(call)]
        val sources = frame.getStack(frame.stackSize - Type.getArgumentCount(call.desc)).insns
        sources.map { PatternUse("$owner.${method.name}", (it as? LdcInsnNode)?.cst as? String) }
    }
}

private fun takesPattern(call: MethodInsnNode): Boolean =
    call.name in PATTERN_METHODS[call.owner].orEmpty() && call.desc.startsWith("(Ljava/lang/String;")

/** The methods whose first argument is a pattern. Kotlin's `toRegex` and `toPattern` are inlined to these. */
private val PATTERN_METHODS: Map<String, Set<String>> = mapOf(
    "kotlin/text/Regex" to setOf("<init>"),
    "java/util/regex/Pattern" to setOf("compile", "matches"),
    "java/lang/String" to setOf("matches", "replaceAll", "replaceFirst", "split"),
    "java/util/Scanner" to setOf("useDelimiter", "next", "hasNext", "skip", "findInLine", "findWithinHorizon"),
)
