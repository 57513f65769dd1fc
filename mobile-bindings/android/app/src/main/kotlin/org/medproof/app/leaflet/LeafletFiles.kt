package org.medproof.app.leaflet

import org.medproof.FileMemory
import java.io.File
import java.security.MessageDigest

/** The folder with a saved medicine's leaflet: its proof, and its pictures named by hash. */
internal class LeafletFiles(private val folder: File) {
    fun proof(): ByteArray? = FileMemory(File(folder, PROOF)).load()

    /** Returns a picture, unless it is missing or damaged. */
    fun picture(hash: String): ByteArray? = FileMemory(File(folder, hash)).load()?.takeIf { file ->
        MessageDigest.getInstance("SHA-256").digest(file).joinToString("") { "%02x".format(it) } == hash
    }

    /** Replaces the proof, and deletes all pictures but `pictures`. */
    fun saveProof(proof: ByteArray, pictures: List<String>) {
        save(PROOF, proof)
        folder.listFiles().orEmpty().filter { it.name != PROOF && it.name !in pictures }.forEach(File::delete)
    }

    fun savePicture(hash: String, file: ByteArray) = save(hash, file)

    private fun save(name: String, content: ByteArray) {
        folder.mkdirs()
        FileMemory(File(folder, name)).save(content)
    }
}

private const val PROOF = "proof"
