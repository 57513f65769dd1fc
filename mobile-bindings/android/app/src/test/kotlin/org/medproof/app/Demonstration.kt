package org.medproof.app

import org.json.JSONArray
import org.json.JSONObject
import org.medproof.HttpTransport
import org.medproof.Purpose
import org.medproof.Transport
import org.robolectric.RuntimeEnvironment
import java.io.File
import java.net.HttpURLConnection
import java.net.InetSocketAddress
import java.net.Socket
import java.net.URI
import java.util.Base64
import java.util.concurrent.CountDownLatch

/** The demonstration node that the tests ask, and what its `demo.json` states. The file has tokens for its staff. */
object Demonstration {
    val node: String = System.getProperty("medproof.nodes")
    private val demo by lazy { JSONObject(File(System.getProperty("medproof.demo")).readText()) }

    /** What is stated about one code. */
    class Stated(val name: String, val scan: String, val purpose: Purpose, val overall: String, val reasons: List<String>)

    /** Everything that one code answers. */
    val outcomes by lazy {
        val outcomes = demo.getJSONObject("outcomes")
        outcomes.keys().asSequence().map { it to outcomes.getJSONObject(it) }.filter { (_, stated) -> !stated.has("packs") }.map { (name, stated) ->
            Stated(name, stated.getString("scan"), Purpose.valueOf(stated.getString("purpose").uppercase()), stated.getString("overall"), texts(stated.getJSONArray("reasons")))
        }.toList()
    }

    /** Returns the code of the outcome with this name. */
    fun scan(name: String): String = outcomes.first { it.name == name }.scan

    /** A pallet's code, then those of its packs. */
    val pallet by lazy { demo.getJSONObject("outcomes").getJSONObject("pallet_1000").run { listOf(getString("scan")) + texts(getJSONArray("packs")) } }

    /** Fetches a resource as the regulator. */
    fun get(path: String): ByteArray {
        val connection = URI("$node$path").toURL().openConnection() as HttpURLConnection
        connection.setRequestProperty("Authorization", "Bearer ${demo.getJSONObject("tokens").getString("regulator")}")
        return connection.inputStream.use { it.readBytes() }
    }

    /** The member number of the hospital. */
    const val HOSPITAL = 13

    /** Packs of a lot that is in order. */
    val ward by lazy { texts(demo.getJSONArray("ward")) }

    /** Recalls a lot, as the regulator. */
    fun recall(gtin: String, lot: String) {
        post("/v1/recalls", JSONObject(mapOf("measure" to "recall", "product" to "1:$gtin", "lot" to lot)))
    }

    /** Publishes a leaflet for the product of `scan` as the regulator, and returns its version. */
    fun publishLeaflet(scan: String, source: String, vararg fields: Pair<String, Any>, staff: String = "regulator"): Int {
        val request = JSONObject(mapOf("product" to scan.substring(5, 19), "language" to "en", "source" to upload(source.toByteArray())) + fields)
        request.put("confirmation", post("/v1/leaflets/preview", request, staff).getString("confirmation"))
        return post("/v1/leaflets", request, staff).getInt("version")
    }

    /** Wraps a file for [publishLeaflet]. */
    fun upload(content: ByteArray) = JSONObject(mapOf("name" to "example", "content" to Base64.getEncoder().encodeToString(content)))

    /** Sends a JSON object or array as the regulator, or as other `staff`. */
    fun post(path: String, body: Any, staff: String = "regulator"): JSONObject {
        val connection = URI("$node$path").toURL().openConnection() as HttpURLConnection
        connection.doOutput = true
        connection.setRequestProperty("Content-Type", "application/json")
        connection.setRequestProperty("Authorization", "Bearer ${demo.getJSONObject("tokens").getString(staff)}")
        connection.outputStream.use { it.write(body.toString().toByteArray()) }
        check(connection.responseCode in 200..299) { "${connection.responseCode}: ${connection.errorStream?.reader()?.readText()}" }
        return JSONObject(connection.inputStream.use { it.reader().readText() })
    }

    /** The register of the app, with a node that nobody can reach: the port is taken, and nothing listens there. */
    fun withoutConnection() = useNode("http://127.0.0.1:${silent.localPort}")

    /** Makes the app ask this node instead of the demonstration's. */
    fun useNode(address: String, transport: Transport = HttpTransport(), officialLookup: String? = null) {
        awaitIdle()
        val own = Medproof.of(RuntimeEnvironment.getApplication()).network
        Medproof.use(Medproof(Network("", own.anchor, listOf(address), own.folder, officialLookup), transport))
    }

    /** Waits for the app's checks and downloads: two checkers must not write the same memory. */
    fun awaitIdle() {
        val medproof = Medproof.of(RuntimeEnvironment.getApplication())
        val idle = CountDownLatch(2)
        medproof.download({ idle.countDown() }) {}
        medproof.ask({ idle.countDown() }) {}
        idle.await()
    }

    private val silent by lazy { Socket().apply { bind(InetSocketAddress("127.0.0.1", 0)) } }

    private fun texts(array: JSONArray) = List(array.length(), array::getString)
}
