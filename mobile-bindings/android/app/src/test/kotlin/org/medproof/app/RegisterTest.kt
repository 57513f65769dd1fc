package org.medproof.app

import org.junit.After
import org.junit.Assert.assertArrayEquals
import org.junit.Assert.assertEquals
import org.junit.Assert.assertNotNull
import org.junit.Assert.assertNull
import org.junit.Assert.assertThrows
import org.junit.Before
import org.junit.Test
import org.junit.runner.RunWith
import org.medproof.Client
import org.medproof.app.screens.Found
import org.medproof.app.screens.found
import org.robolectric.RobolectricTestRunner
import org.robolectric.RuntimeEnvironment
import org.robolectric.annotation.Config
import org.robolectric.annotation.GraphicsMode
import java.io.File
import java.io.IOException
import java.net.URI

/** Another register: added by its code, used, and removed. */
@RunWith(RobolectricTestRunner::class)
@GraphicsMode(GraphicsMode.Mode.NATIVE)
@Config(sdk = [26, 35], qualifiers = "w360dp-h740dp-xhdpi")
class RegisterTest {
    private val app = RuntimeEnvironment.getApplication()
    private val node = SelfSigned()
    private val fingerprint by lazy { Networks(app).all().first().info!!.fingerprint }

    @Before
    fun begin() {
        Medproof.use(null)
        // What is answered comes from the other register.
        Demonstration.withoutConnection()
    }

    @After
    fun end() = node.close()

    @Test
    fun aRegisterIsAddedOnceItsFingerprintWasCompared(): Unit = Person().use { person ->
        person.scan("${node.address}/#network=$fingerprint&certificate=${node.certificate}")
        person.sees(fingerprint.chunked(4).joinToString(" "))
        person.canUseAll()
        person.picture("register-invited")
        person.press("It is the same")
        person.sees("Check your medicine")
        person.sees("Register")
        person.picture("start-register")
        assertThrows("other connections of the process must not accept the certificate", IOException::class.java) {
            URI("${node.address}/v1/anchor").toURL().openStream()
        }

        person.press("Type the code")
        person.type("Product code", Demonstration.ward.first())
        person.press("Continue")
        person.press("I already have it")
        person.press("Save to My medicines")
        assertEquals(listOf(fingerprint), Cabinet(app).all().map { it.network })

        person.press("Check another pack")
        person.press("Registers")
        person.sees("New scans are checked with this register")
        person.canUseAll()
        person.picture("registers")
        person.press("Remove it, and its packs in My medicines (1)")
        person.sees("Check your medicine")
        assertEquals(listOf(""), Networks(app).all().map { it.id })
        assertEquals(emptyList<KeptPack>(), Cabinet(app).all())
    }

    @Test
    fun aNewTrustFileRenewsItsRegisterOnceThePersonAgrees(): Unit = Person().use { person ->
        val networks = Networks(app)
        val own = networks.all().single()
        Demonstration.awaitIdle()
        val memory = Client(own.anchor).use { it.memory() }
        File(own.folder, MEMORY_FILE).writeBytes(memory)
        // The last byte belongs to the trusting period.
        val earlier = own.anchor.copyOf().also { it[it.lastIndex] = (it.last() + 1).toByte() }
        val id = networks.add(Invitation(node.address, infoOf(earlier)!!.fingerprint, null), earlier)
        assertArrayEquals(memory, File(networks.find(id)!!.folder, MEMORY_FILE).readBytes())

        for ((choice, expected) in listOf("No, keep the old one" to id, "Yes, replace it" to fingerprint)) {
            person.scan("${node.address}/#network=$fingerprint&certificate=${node.certificate}")
            person.press("It is the same")
            person.sees("Replace the trust file?")
            person.canUseAll()
            person.press(choice)
            person.sees("Check your medicine")
            assertEquals(listOf("" to fingerprint, id to expected), networks.all().map { it.id to it.info!!.fingerprint })
        }
        assertEquals(id, networks.chosen)
    }

    @Test
    fun anotherTrustFileOrCertificateIsRefused(): Unit = Person().use { person ->
        val other = fingerprint.map { if (it == '0') '1' else '0' }.joinToString("")
        person.scan("${node.address}/#network=$fingerprint&certificate=${"0".repeat(64)}")
        person.press("It is the same")
        person.sees("No server answered")
        person.scan("${node.address}/#network=$other&certificate=${node.certificate}")
        person.press("It is the same")
        person.sees("The server sent another trust file")
        assertEquals(listOf(""), Networks(app).all().map { it.id })
    }

    @Test
    fun onlyTheCodeOfARegisterInvites() {
        assertNotNull(Invitation.of("]Q1https://node.example/#network=$fingerprint"))
        val others = listOf("https://node.example/", "https://a@node.example/#network=$fingerprint", "https://node.example/#network=12", "]d20109504000059101")
        for (other in others) assertNull(other, Invitation.of(other))
    }

    @Test
    fun anAddressIsParsedBeforeItsHostIsCompared() {
        assertEquals("node.example", hostOf("https://NODE.example.:443"))
        assertEquals("[::1]", hostOf("http://[::1]:7410"))
        assertNull(hostOf("http://localhost:80@other.example"))
        assertNull(Invitation.of("http://localhost:80@other.example/#network=$fingerprint"))
        assertNull(Invitation.of("https://../#network=$fingerprint"))
    }

    private fun Person.scan(code: String) = activity.go((found(listOf("]Q1$code"), null) as Found.Next).screen)
}
