package org.medproof.samples

import com.google.gson.JsonArray
import com.google.gson.JsonObject
import com.google.gson.JsonParser
import kotlinx.coroutines.runBlocking
import org.junit.jupiter.api.Assumptions.assumeTrue
import org.medproof.Checker
import org.medproof.FileMemory
import org.medproof.HttpTransport
import org.medproof.Lookup
import org.medproof.LookupPolicy
import org.medproof.MedProof
import org.medproof.Outcome
import org.medproof.Purpose
import org.medproof.QuestionKind
import org.medproof.RecallCause
import org.medproof.RecallGrounds
import org.medproof.RecallRisk
import java.io.File
import java.util.Base64
import kotlin.io.path.createTempDirectory
import kotlin.test.AfterTest
import kotlin.test.BeforeTest
import kotlin.test.Test
import kotlin.test.assertContentEquals
import kotlin.test.assertEquals
import kotlin.test.assertIs
import kotlin.test.assertNotNull
import kotlin.test.assertNull
import kotlin.test.assertTrue

/** Every outcome by an honest node, and every behaviour of the scripted lying node (`docs/reference/client.md`). */
class LiarTest {
    private val folder = createTempDirectory().toFile()
    private lateinit var process: Process
    private lateinit var world: JsonObject

    @BeforeTest
    fun startLiar() {
        val liar = System.getenv("MEDPROOF_LIAR")
        assumeTrue(liar != null, "MEDPROOF_LIAR names no lying node")
        process = ProcessBuilder(liar).start()
        world = JsonParser.parseString(process.inputStream.bufferedReader().readLine()).asJsonObject
    }

    @AfterTest
    fun endLiar() {
        folder.deleteRecursively()
        if (::process.isInitialized) process.destroy()
    }

    @Test
    fun eachOutcomeByTheHonestNode() {
        val outcomes = world["outcomes"].asJsonObject.entrySet()
        for ((name, stated) in outcomes) {
            val found = assertIs<Outcome.Answered>(ask(name, "honest"), name)
            assertEquals(stated.asJsonObject["overall"].asString, found.verdict.overall, name)
            assertEquals(stated.asJsonObject["reasons"].asJsonArray.map { it.asString }, found.verdict.reasons, name)
            assertTrue(found.historyShown, name)
            val isHidden = name != "not_random" && name != "unknown_product"
            assertEquals(if (isHidden) Lookup.BUCKET else Lookup.EXACT, found.lookup, name)
        }
        report("outcomes by the honest node", outcomes.size)
    }

    @Test
    fun eachBehaviourGetsItsAnswerAloneAndBesideAnHonestNode() {
        val answers = world["answers"].asJsonObject
        for ((behaviour, stated) in answers.entrySet().map { it.key to it.value.asJsonObject }) {
            val alone = ask("recalled", behaviour) as? Outcome.Answered
            assertEquals(stated["alone"].takeUnless { it.isJsonNull }?.asString, alone?.verdict?.overall, behaviour)
            val beside = assertIs<Outcome.Answered>(ask("recalled", behaviour, "honest"), behaviour)
            assertEquals(stated["beside"].asString, beside.verdict.overall, behaviour)
            // Its leaves are honest: with the honest node's certificate they prove the answer.
            if (behaviour !in LIES || behaviour == "weak-quorum") continue
            assertEquals(node("honest"), beside.node, behaviour)
            assertTrue(beside.failures.any { behaviour in it.node }, behaviour)
        }
        assertEquals(world["nodes"].asJsonObject.keySet(), answers.keySet())
        report("behaviours of the lying node", answers.size())
    }

    @Test
    fun theEntryPointHasGroundsLeafletsAndSellers(): Unit = runBlocking {
        val anchor = Base64.getDecoder().decode(world["anchor"].asString)
        MedProof.connect(anchor, listOf(node("honest")), transport = HttpTransport(60_000)).use { medproof ->
            val answer = medproof.check(world["outcomes"].asJsonObject["recalled"].asJsonObject["scan"].asString)
            assertEquals(RecallGrounds(RecallCause.CONTAMINATED, RecallRisk.SERIOUS), medproof.recallGrounds(answer))
            assertNotNull(medproof.leafletPicture(assertNotNull(medproof.leaflet(answer)).leaflet.pictures.single()))
            assertNull(medproof.leaflet(medproof.check("")))
            assertEquals(listOf(true, false, null), listOf("shop", "closed", "other").map { medproof.seller("$it.example")?.proved })
        }
    }

    @Test
    fun noNodeForgesOrHidesAContractsValue() {
        val cases = world["contract_values"].asJsonArray.map { it.asJsonObject }
        for (case in cases) {
            val nodes = case["nodes"].asJsonArray.map { it.asString }
            val found = checker(nodes).use { it.checkContractValue(case["contract"].asLong.toUInt(), case["key"].asString) }
            val expected = listOf("status", "value", "frozen", "reason").map { name -> case[name].takeUnless { it.isJsonNull }?.asString }
            assertEquals(expected, listOf(found.status, found.value, found.frozen?.toString(), found.reason), case.toString())
        }
        assertTrue(cases.isNotEmpty())
        report("contract values from the lying node", cases.size)
    }

    @Test
    fun noNodeForgesOrHidesALeaflet() {
        val cases = world["leaflets"].asJsonArray.map { it.asJsonObject }
        for (case in cases) {
            val field = { name: String -> case[name].takeUnless { it.isJsonNull }?.asString }
            val leaflet = checker(case["nodes"].asJsonArray.map { it.asString }).use {
                it.leaflet(case["product"].asString, field("lot"), case["language"].asString, case["market"].asString).leaflet
            }
            val text = leaflet.blocks.getOrNull(1)?.children?.single()?.text
            val found = listOf(leaflet.status, leaflet.publication?.version?.toString(), text, leaflet.reason)
            assertEquals(listOf("status", "version", "text", "reason").map(field), found, case.toString())
        }
        assertTrue(cases.isNotEmpty())
        report("leaflets from the lying node", cases.size)
    }

    @Test
    fun aSavedLeafletIsNotCurrentAndAChangedPictureIsRefused() {
        val product = world["leaflets"].asJsonArray[0].asJsonObject["product"].asString
        val online = checker(listOf("honest")).use { it.leaflet(product, null, "en") }
        val offline = checker(listOf("error")).use { it.leaflet(product, null, "en", saved = online.proof) }.leaflet
        assertEquals(true to false, online.leaflet.isCurrent to offline.isCurrent)
        assertEquals(online.leaflet.blocks, offline.blocks)
        assertNull(checker(listOf("tampered")).use { it.leafletPicture(offline.pictures.single()) })
        assertNotNull(checker(listOf("tampered", "honest")).use { it.leafletPicture(offline.pictures.single()) })
    }

    @Test
    fun aForkIsNoAnswerWhoeverElseIsHonest() {
        val found = assertIs<Outcome.Answered>(ask("recalled", "honest", "fork"))
        assertEquals("cannot-tell" to listOf("trust.fork"), found.verdict.overall to found.verdict.reasons)
    }

    @Test
    fun aForkIsRememberedAndFromThenOnNoNodeLearnsThePack() {
        val scan = world["outcomes"].asJsonObject["ok"].asJsonObject["scan"].asString
        val kept = assertIs<Outcome.Answered>(ask("ok", "honest")).proof
        val memory = File(folder, "forked")
        checker(listOf("honest", "fork"), file = memory).use { it.check(scan, Purpose.HOLDER) }
        for (behaviour in listOf("honest", "error")) {
            checker(listOf(behaviour), file = memory).use { checker ->
                val found = assertIs<Outcome.Answered>(checker.check(scan, Purpose.HOLDER, kept), behaviour)
                assertEquals(listOf("trust.fork") to null, found.verdict.reasons to found.lookup, behaviour)
                val many = checker.checkMany(listOf(scan), Purpose.HOLDER)
                assertNull(many.node, behaviour)
                assertEquals(listOf("trust.fork"), many.many!!.verdicts.single().reasons, behaviour)
                assertNotNull(checker.fork())
            }
        }
    }

    @Test
    fun withoutAProofOfHistoryOrBucketsTheAnswerStands() {
        for (behaviour in listOf("no-history", "nosy", "impostor", "renamed")) {
            assertEquals("do-not-use", assertIs<Outcome.Answered>(ask("recalled", behaviour)).verdict.overall)
        }
    }

    @Test
    fun eachLieInABucketIsRefusedAndNoOtherLookupIsUsed() {
        for (lie in listOf("tampered", "incomplete", "weak-quorum", "other-chain", "garbage", "old")) {
            val found = assertIs<Outcome.Answered>(ask("recalled", lie, lookup = LookupPolicy.BUCKET_ONLY), lie)
            assertEquals("cannot-tell" to Lookup.BUCKET, found.verdict.overall to found.lookup, lie)
        }
        val nosy = assertIs<Outcome.NoAnswer>(ask("recalled", "nosy", lookup = LookupPolicy.BUCKET_ONLY))
        assertTrue("proof.bucket" in nosy.failures.map { it.reason })
    }

    @Test
    fun ofSeveralReadingsTheLedgerSaysWhichCounts() {
        val scans = world["several"].asJsonObject.entrySet()
        for ((name, value) in scans) {
            val stated = value.asJsonObject
            for (behaviours in listOf(listOf("honest"), listOf("tampered", "honest"), listOf("error", "honest"))) {
                val found = assertIs<Outcome.Answered>(several(name, behaviours), name)
                assertEquals(stated["overall"].asString, found.verdict.overall, name)
                // What is registered just as it was typed lies in a bucket: no other reading is looked at.
                val reasons = stated["reasons"].asJsonArray.map { it.asString }
                assertEquals(reasons.filter { name != "typed" || it != "identifier.read-as" }, found.verdict.reasons, name)
                assertEquals(stated["serial"].takeUnless { it.isJsonNull }?.asString, found.reading?.serial, name)
                val isHidden = name in listOf("typed", "typed_digits") && behaviours == listOf("honest")
                assertEquals(if (isHidden) Lookup.BUCKET else Lookup.EXACT, found.lookup, name)
                assertEquals(node("honest"), found.node, name)
            }
        }
        report("scans with several readings", scans.size)
    }

    @Test
    fun noLieSettlesAScanWithSeveralReadings() {
        for (lie in LIES) {
            val alone = several("recalled", listOf(lie))
            assertTrue(alone !is Outcome.Answered || alone.verdict.overall == "cannot-tell", lie)
        }
        val forked = assertIs<Outcome.Answered>(several("recalled", listOf("honest", "fork")))
        assertEquals(listOf("trust.fork"), forked.verdict.reasons)
        assertIs<Outcome.NoAnswer>(several("recalled", listOf("honest"), LookupPolicy.BUCKET_ONLY))
    }

    @Test
    fun howAScanWasReadIsKnownOfflineToo() {
        for (lookup in listOf(LookupPolicy.EXACT, LookupPolicy.BUNDLE)) {
            val online = assertIs<Outcome.Answered>(several("separators_lost", listOf("honest"), lookup))
            assertEquals("Amoxicillin".takeIf { lookup == LookupPolicy.BUNDLE }, online.opened?.product?.nameEn)
            val offline = assertIs<Outcome.Answered>(several("separators_lost", listOf("error"), carried = online.proof))
            assertEquals("ok" to Lookup.CARRIED, offline.verdict.overall to offline.lookup)
            assertEquals(online.reading to online.code, offline.reading to offline.code)
        }
    }

    @Test
    fun thePersonChoosesOnlyWhereTheLedgerCannot() {
        for ((name, isAsked) in listOf("keyboard" to false, "keyboard_both" to true)) {
            val anchor = Base64.getDecoder().decode(world["anchor"].asString)
            MedProof.connect(anchor, listOf(node("honest")), transport = HttpTransport(60_000)).use { medproof ->
                val answer = runBlocking { medproof.check(world["several"].asJsonObject[name].asJsonObject["scan"].asString) }
                val question = answer.question?.takeIf { it.kind == QuestionKind.READING }
                assertEquals(isAsked, question != null, name)
                if (question != null) assertNotNull(runBlocking { medproof.reply(answer, question.choices.first()) }.item)
            }
        }
    }

    @Test
    fun whatWasTypedCanBeConfirmed() {
        for (name in listOf("typed_and_nowhere", "typed_digits")) {
            val asked = assertIs<Outcome.Answered>(several(name, listOf("honest")))
            assertEquals(listOf("identifier.typed"), asked.verdict.reasons)
            val confirmed = checker(listOf("honest")).use { it.check(asked.code!!, Purpose.BUYER) }
            val verdict = assertIs<Outcome.Answered>(confirmed).verdict
            assertEquals("do-not-use" to "identifier.absent-pack", verdict.overall to verdict.reasons.first())
        }
    }

    @Test
    fun whatWasKeptServesWhenNoNodeAnswers() {
        for (lookup in listOf(LookupPolicy.BUCKET, LookupPolicy.EXACT)) {
            val kept = assertIs<Outcome.Answered>(ask("recalled", "honest", lookup = lookup)).proof
            val found = assertIs<Outcome.Answered>(ask("recalled", "error", carried = kept))
            assertEquals("do-not-use" to Lookup.CARRIED, found.verdict.overall to found.lookup)
            assertEquals("carried", found.verdict.axes.freshness)
        }
    }

    @Test
    fun whatWasKeptDoesNotHideAForgedAnswer() {
        for (lookup in listOf(LookupPolicy.BUCKET, LookupPolicy.BUNDLE)) {
            val kept = assertIs<Outcome.Answered>(ask("ok", "honest", lookup = lookup)).proof
            for (stated in world["kept"].asJsonArray.map { it.asJsonObject }) {
                val nodes = stated["nodes"].asJsonArray.map { it.asString }.toTypedArray()
                val found = assertIs<Outcome.Answered>(ask("ok", *nodes, carried = kept), "$stated")
                assertEquals(stated["overall"].asString, found.verdict.overall, "$stated")
                assertEquals(stated["carried"].asBoolean, found.lookup == Lookup.CARRIED, "$stated")
            }
        }
        report("answers beside a kept proof", world["kept"].asJsonArray.size())
    }

    @Test
    fun aPalletAndItsPacksAreCheckedTogether() {
        val pallet = world["pallet_1000"].asJsonObject
        val scans = pallet["scans"].asJsonArray.map { it.asString }
        for (behaviours in listOf(listOf("honest"), listOf("tampered", "honest"), listOf("error", "honest"))) {
            val many = checker(behaviours).use { it.checkMany(scans, Purpose.RECEIVER) }.many!!
            assertEquals(List(scans.size) { pallet["overall"].asString }, many.verdicts.map { it.overall })
            assertTrue(many.contents.single().complete)
        }
        val alone = checker(listOf("incomplete")).use { it.checkMany(scans, Purpose.RECEIVER) }.many
        assertTrue(alone == null || alone.verdicts.all { it.overall == "cannot-tell" })
        assertNull(checker(listOf("error")).use { it.checkMany(scans, Purpose.RECEIVER) }.many)
    }

    @Test
    fun aRecallIsToldByTheFirstNodeThatProvesIt() {
        val order = world["recall"].asJsonObject
        val (product, lot) = order["product"].asString to order["lot"].asString
        for (behaviours in listOf(listOf("honest"), listOf("tampered", "honest"), listOf("error", "honest"))) {
            val found = checker(behaviours).use { it.recalled(product, lot) }
            assertEquals(order["day"].asInt to order["sender"].asString, found?.day?.toInt() to found?.sender?.nameEn)
        }
        assertNull(checker(listOf("tampered", "old")).use { it.recalled(product, lot) })
        assertNull(checker(listOf("honest")).use { it.recalled(product, null) })
    }

    @Test
    fun whatCannotBeReadSpoilsNoList() {
        val scans = listOf("hello", world["outcomes"].asJsonObject["recalled"].asJsonObject["scan"].asString)
        for (behaviours in listOf(listOf("honest"), listOf("tampered", "honest"))) {
            val many = checker(behaviours).use { it.checkMany(scans, Purpose.HOLDER) }.many!!
            assertEquals(listOf("cannot-tell", "do-not-use"), many.verdicts.map { it.overall })
        }
        val nothing = checker(listOf("error")).use { it.checkMany(listOf("hello"), Purpose.HOLDER) }
        assertEquals("cannot-tell" to 0, nothing.many!!.verdicts.single().overall to nothing.failures.size)
        val forked = checker(listOf("honest", "fork")).use { it.checkMany(scans, Purpose.HOLDER) }.many!!
        assertEquals("fork", forked.verdicts.last().axes.trust)
    }

    @Test
    fun theCommandLineSavesNoLieOverAProof() {
        val anchor = File(folder, "chain.mpanchor")
        anchor.writeBytes(Base64.getDecoder().decode(world["anchor"].asString))
        val before = assertIs<Outcome.Answered>(ask("ok", "honest", lookup = LookupPolicy.BUNDLE)).proof!!
        val kept = File(folder, "pack.mpbundle").apply { writeBytes(before) }
        val scan = world["outcomes"].asJsonObject["ok"].asJsonObject["scan"].asString
        val line = listOf("--anchor", anchor.path, "--proof", kept.path, "--save", kept.path, scan)
        for ((behaviour, code) in listOf("tampered" to 6, "garbage" to 6, "error" to 0)) {
            val said = mutableListOf<String>()
            assertEquals(code, run(listOf("--node", node(behaviour)) + line) { text -> said += text }, "$said")
            assertContentEquals(before, kept.readBytes(), behaviour)
            assertEquals(code == 6, said.any { "not saved" in it }, "$said")
        }
    }

    @Test
    fun theCommandLineComparesEveryOutcome() {
        val demo = JsonObject().apply {
            add("anchor", world["anchor"])
            add("nodes", JsonArray().apply { add(node("honest")) })
            add("outcomes", world["outcomes"])
        }
        val file = File(folder, "demo.json").apply { writeText(demo.toString()) }
        val said = mutableListOf<String>()
        assertEquals(0, run(listOf("--demo", file.path)) { line -> said += line }, said.toString())
    }

    private fun checker(
        behaviours: List<String>,
        lookup: LookupPolicy = LookupPolicy.BUCKET,
        file: File = File.createTempFile("memory", "", folder).apply { delete() },
    ): Checker {
        val anchor = Base64.getDecoder().decode(world["anchor"].asString)
        return Checker(anchor, behaviours.map(::node), FileMemory(file), lookup, timeoutMs = if ("slow" in behaviours) 4_000 else 60_000, order = { it })
    }

    private fun ask(
        outcome: String,
        vararg behaviours: String,
        lookup: LookupPolicy = LookupPolicy.BUCKET,
        carried: ByteArray? = null,
    ): Outcome {
        val question = world["outcomes"].asJsonObject[outcome].asJsonObject
        val purpose = Purpose.valueOf(question["purpose"].asString.uppercase())
        return checker(behaviours.toList(), lookup).use { it.check(question["scan"].asString, purpose, carried) }
    }

    private fun several(
        name: String,
        behaviours: List<String>,
        lookup: LookupPolicy = LookupPolicy.BUCKET,
        carried: ByteArray? = null,
    ): Outcome {
        val scan = world["several"].asJsonObject[name].asJsonObject["scan"].asString
        return checker(behaviours, lookup).use { it.check(scan, Purpose.BUYER, carried) }
    }

    private fun node(behaviour: String) = world["nodes"].asJsonObject[behaviour].asString

    private fun report(name: String, count: Int) {
        println("  $name: $count cases")
        System.getenv("MEDPROOF_SUITE_REPORT")?.let { File(it).appendText("suite\t$name in Kotlin\t$count\n") }
    }

    private companion object {
        /** What must not be believed, and not change the answer of an honest node beside it. */
        val LIES = setOf(
            "tampered", "forged-then-error", "other-status", "incomplete", "old", "other-chain", "weak-quorum", "slow",
            "cut-off", "false-alarm", "error", "garbage", "too-large", "redirect",
        )
    }
}
