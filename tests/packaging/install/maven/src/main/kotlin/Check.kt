import org.medproof.Checker
import org.medproof.FileMemory
import org.medproof.Outcome
import org.medproof.Purpose
import java.io.File

/** The verdict of a saved proof: `ANCHOR PROOF CODE`. */
fun main(arguments: Array<String>) {
    val (anchor, proof, code) = arguments
    Checker(File(anchor).readBytes(), emptyList(), FileMemory(File("$anchor.memory"))).use { checker ->
        val outcome = checker.check(code, Purpose.DISPENSER, File(proof).readBytes())
        println(if (outcome is Outcome.Answered) outcome.verdict.overall else "no answer")
    }
}
