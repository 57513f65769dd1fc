package org.medproof.app

import android.content.Context
import org.json.JSONException
import org.medproof.FileMemory
import org.medproof.parseScan
import java.io.File
import java.security.MessageDigest

/** The packs that a person keeps: a file for each, which no backup and no other app gets. */
class Cabinet(context: Context) {
    private val folder = File(context.noBackupFilesDir, "packs").apply { mkdirs() }
    private val denials = File(context.noBackupFilesDir, "denied").apply { mkdirs() }

    /** All of them, what needs attention first, then what expires first. */
    fun all(): List<KeptPack> = folder.listFiles { file -> file.extension == "json" }.orEmpty()
        .mapNotNull(::read)
        .sortedWith(compareBy({ !it.isUnusable }, { it.expiryDay ?: Long.MAX_VALUE }))

    /** The pack that a code may mean among those of a register: most people mistype the case of a letter. */
    fun like(scan: String, network: String): KeptPack? {
        val ids = parseScan(scan, false).readings.map { KeptPack.id(it, network) }
        return all().run { find { it.id in ids } ?: find { pack -> ids.any { it.equals(pack.id, ignoreCase = true) } } }
    }

    /** Keeps a pack, or what is newly known of it. */
    @Synchronized
    fun keep(pack: KeptPack) {
        // Synced before the rename: a phone that loses power would otherwise keep an empty file.
        FileMemory(file(pack.id)).save(pack.toJson().encodeToByteArray())
    }

    /** Changes a pack, if it is still kept; answers what it is now. */
    @Synchronized
    fun change(id: String, how: (KeptPack) -> KeptPack): KeptPack? {
        val before = file(id).takeIf(File::exists)?.let(::read) ?: return null
        return how(before).also { if (it != before) keep(it) }
    }

    /** Forgets a pack. */
    @Synchronized
    fun remove(id: String) {
        file(id).delete()
    }

    /** Returns true if the person said that they did not get this pack on its dispensing day. */
    fun isDenied(id: String): Boolean = denial(id).exists()

    /** Stores or retracts that reply. It lasts whether or not the pack is kept, as an empty file. */
    @Synchronized
    fun setDenied(id: String, isDenied: Boolean) {
        if (isDenied) FileMemory(denial(id)).save(ByteArray(0)) else denial(id).delete()
    }

    /** Ignores letter case, so that a typing slip cannot hide the reply. */
    private fun denial(id: String) = File(denials, file(id.lowercase()).nameWithoutExtension)

    private fun read(file: File): KeptPack? = try {
        KeptPack.fromJson(file.readText()).run { copy(isDenied = isDenied(id)) }
    } catch (_: JSONException) {
        null
    } catch (_: IllegalArgumentException) {
        null
    }

    /** No code is a file's name. */
    private fun file(id: String): File {
        val hash = MessageDigest.getInstance("SHA-256").digest(id.encodeToByteArray())
        return File(folder, hash.take(16).joinToString("") { "%02x".format(it) } + ".json")
    }
}
