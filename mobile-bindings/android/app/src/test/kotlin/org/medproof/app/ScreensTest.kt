package org.medproof.app

import android.content.Intent
import android.net.Uri
import org.junit.After
import org.junit.Assert.assertEquals
import org.junit.Assert.assertTrue
import org.junit.Before
import org.junit.Test
import org.junit.runner.RunWith
import org.medproof.app.screens.Answer
import org.robolectric.RobolectricTestRunner
import org.robolectric.RuntimeEnvironment
import org.robolectric.Shadows.shadowOf
import org.robolectric.annotation.Config
import org.robolectric.annotation.GraphicsMode

/** The screens as a person meets them, against a node of this machine. */
@RunWith(RobolectricTestRunner::class)
@GraphicsMode(GraphicsMode.Mode.NATIVE)
@Config(sdk = [26, 35], qualifiers = "w360dp-h740dp-xhdpi")
class ScreensTest {
    @Before
    fun forgetTheLastTest() = Medproof.use(null)

    @After
    fun chooseNoLanguage() = RuntimeEnvironment.setFontScale(1f)

    @Test
    fun theFirstScreenSaysWhatToDoAndThatItIsADemonstration(): Unit = Person().use { person ->
        person.sees("Check your medicine")
        person.sees("20-digit trace code")
        person.sees("Demonstration: not about real medicines")
        person.canUseAll()
        person.picture("start")
        person.press("About this app")
        person.sees("Privacy policy")
        person.sees("Fingerprint of the trust file")
        person.canUseAll()
        person.picture("about")
    }

    @Test
    fun aTurnedPhoneShowsTheSameAnswerAndTheWayBack(): Unit = Person().use { person ->
        val words = Words("en")
        val recalled = Demonstration.outcomes.first { it.name == "recalled" }
        person.enter(recalled.scan, words)
        person.sees("Recalled. Do not take this pack.")
        person.turn()
        person.sees("Recalled. Do not take this pack.")
        person.press("Check another pack")
        person.sees("Check your medicine")
    }

    @Test
    fun withoutAConnectionNothingIsSaidAboutTheMedicine() {
        Demonstration.withoutConnection()
        Person().use { person ->
            person.enter(Demonstration.ward.first())
            person.sees("No server answered")
            person.sees("This says nothing about the medicine")
            person.canUseAll()
            person.picture("no-connection")
        }
    }

    @Test
    @Config(qualifiers = "zh-rCN-w360dp-h740dp-night-xhdpi")
    fun chineseLargeTextAndDarkColours() {
        RuntimeEnvironment.setFontScale(2f)
        val words = Words("zh")
        Person().use { person ->
            person.sees("药品核验")
            person.canUseAll()
            person.picture("start-zh")
            val recalled = Demonstration.outcomes.first { it.name == "recalled" }
            person.enter(recalled.scan, words)
            person.sees("请勿使用")
            person.canUseAll()
            person.picture("answer-zh")
            person.press(words["keep"])
            person.press(words["again"])
            person.canUseAll()
            person.picture("start-news-zh")
            person.press(words["cabinetLink"])
            person.until("the end of the check") { words["checking"] !in person.text }
            person.canUseAll()
            person.picture("my-medicines-zh")
        }
    }

    @Test
    fun aMedicineOfAnotherRegisterShowsItsBatchAndTheOfficialLookup(): Unit = Person().use { person ->
        val unknown = Pack(Demonstration.scan("unknown_product").substringBefore('\u001D') + "\u001D10B2407")
        val label = Words("en")["officialLookup"]
        person.activity.go(Answer(unknown))
        person.sees("B2407")
        assertTrue(person.tone == "unknown" && label !in person.text)
        assertTrue("Save it to be warned" in person.text)
        Demonstration.useNode(Demonstration.node, officialLookup = "https://lookup.example/")
        person.activity.go(Answer(unknown))
        person.press(label)
        person.picture("unknown")
        assertEquals("https://lookup.example/", shadowOf(person.activity).nextStartedActivity.dataString)
    }

    @Test
    fun aWrongDigitIsNamedBeforeAnybodyIsAsked(): Unit = Person().use { person ->
        person.press("Type the code")
        person.type("Product code", "09504000059102")
        person.press("Continue")
        person.sees("A digit of 0950 4000 0591 02 is wrong")
        person.type("Product code", "09504000059101")
        person.press("Continue")
        person.sees("Enter the serial number")
        person.canUseAll()
        person.picture("type")
    }

    @Test
    fun aTypedCodeThatIsNowhereIsComparedFirst(): Unit = Person().use { person ->
        val absent = Demonstration.outcomes.first { it.name == "absent" }.scan
        val serial = absent.substring(21).substringBefore('\u001D')
        person.press("Type the code")
        person.type("Product code", absent.substring(5, 19))
        person.type("Serial number", serial)
        person.press("Continue")
        person.sees("Does every character match the pack?")
        person.canUseAll()
        person.picture("compare")
        person.press("Change it")
        assertEquals(serial, person.typed("Serial number"))
        person.press("Continue")
        person.press("Yes, exactly")
        person.sees("Not registered. Do not take this pack.")
    }

    @Test
    fun aLinkOfAPackOpensTheApp() {
        val (gtin, serial) = Demonstration.ward.first().run { substring(5, 19) to substring(21).substringBefore('\u001D') }
        val link = Intent(Intent.ACTION_VIEW, Uri.parse("https://node.example/01/$gtin/21/$serial"))
        Person(link).use { person ->
            person.sees("Do you already have this medicine")
            assertTrue(serial in person.text)
            person.canUseAll()
            person.picture("purpose")
            person.press("I am about to buy it")
            person.sees("In date until")
            assertTrue(person.seesGreen())
        }
    }

    @Test
    fun bothLanguagesHaveTheLabelsAndTheWordsOfThePatientPage() {
        if (System.getenv("MEDPROOF_WRITE_PAGES") != null) listOf("en", "zh-Hans").forEach(Labels::copyFromPage)
        val labels = listOf("en", "zh-Hans").map { Labels.ofApp(it) }
        assertEquals(labels[0].keys, labels[1].keys)
        for ((language, own) in listOf("en", "zh-hans").zip(labels)) {
            val page = Labels.ofPage(language)
            for ((key, text) in own) if (!key.startsWith("app.")) assertEquals(key, page[key], text)
        }
    }
}
