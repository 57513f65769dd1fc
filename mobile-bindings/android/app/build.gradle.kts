import com.android.apksig.ApkVerifier
import com.android.build.api.artifact.SingleArtifact
import java.net.URI
import java.security.KeyStore

plugins {
    alias(libs.plugins.android.application)
}

val cargoTarget: File by rootProject.extra
val generated: File = cargoTarget.resolve("android/generated")

/** Returns a property that docs/en/library/patient-app.md describes. */
fun setting(name: String): String? = providers.gradleProperty("medproof.$name").orNull

fun abisOf(module: String): Set<String> = generated.resolve("$module/jniLibs").list().orEmpty().toSet()

// JNA supports more processors. On those the app would install, and then fail to load the verifier.
val abis: Set<String> = abisOf("library") intersect abisOf("app")

val testApiLevel: String = setting("api") ?: "35"

android {
    namespace = "org.medproof.app"
    compileSdk = libs.versions.compile.sdk.get().toInt()
    defaultConfig {
        applicationId = "org.medproof.app"
        minSdk = libs.versions.min.sdk.get().toInt()
        targetSdk = libs.versions.target.sdk.get().toInt()
        versionCode = setting("release")?.toInt() ?: 2
        versionName = "$version"
        ndk.abiFilters += abis
    }
    sourceSets.named("main") {
        kotlin.directories += "$generated/app/kotlin"
        jniLibs.directories += "$generated/app/jniLibs"
    }
    setting("key")?.let { path ->
        val password = System.getenv("MEDPROOF_KEY_PASSWORD") ?: error("Set MEDPROOF_KEY_PASSWORD to the key store's password.")
        signingConfigs.create("release") {
            storeFile = file(path)
            storePassword = password
            keyAlias = KeyStore.getInstance(file(path), password.toCharArray()).aliases().nextElement()
            keyPassword = password
            enableV3Signing = true
        }
    }
    buildTypes.named("release") {
        isMinifyEnabled = true
        proguardFiles(getDefaultProguardFile("proguard-android-optimize.txt"), "proguard-rules.pro")
        signingConfig = signingConfigs.findByName("release")
    }
    packaging.jniLibs.keepDebugSymbols += "**/*.so"
    // Only Google Play can read this encrypted block, and it differs in every build.
    dependenciesInfo.includeInApk = false
    testBuildType = "release"
    testOptions.unitTests.isIncludeAndroidResources = true
    testOptions.resultsDir = "$cargoTarget/android/test-results-$testApiLevel"
    lint {
        lintConfig = rootProject.file("lint.xml")
        warningsAsErrors = true
        checkDependencies = true
        ignoreTestSources = true
        checkReleaseBuilds = false
        textReport = true
    }
}

kotlin.compilerOptions.allWarningsAsErrors = true

val animalSniffer: Configuration by configurations.creating
val apiSignature: Configuration by configurations.creating

dependencies {
    implementation(project(":library"))

    testImplementation(libs.asm)
    testImplementation(libs.jna)
    testImplementation(libs.junit)
    testImplementation(libs.robolectric)
    testImplementation(libs.zxing)

    animalSniffer(libs.animal.sniffer)
    apiSignature("${libs.api.signature.get()}@signature")
}

androidComponents.onVariants { variant ->
    val suffix = variant.name.replaceFirstChar(Char::uppercase)
    val register = tasks.register<EmbedRegister>("embed${suffix}Register") {
        anchor = setting("anchor")?.let(::file) ?: cargoTarget.resolve("demo/anchor.mpanchor")
        nodes = (setting("nodes") ?: "http://127.0.0.1:7410").split(",").map { it.trim().trimEnd('/') }
        officialLookup = setting("officialLookup").orEmpty()
        privacyPolicy = setting("privacyPolicy").orEmpty()
    }
    variant.sources.assets?.addGeneratedSourceDirectory(register, EmbedRegister::assets)
    variant.sources.manifests.addGeneratedManifestFile(register, EmbedRegister::manifest)

    tasks.named { it == "package$suffix" || it == "package${suffix}Bundle" }.configureEach {
        doFirst { check(abis.isNotEmpty()) { "The native libraries are missing. Run `cargo xtask app` once." } }
    }
    tasks.register("verify${suffix}Signature") {
        inputs.dir(variant.artifacts.get(SingleArtifact.APK))
        doLast {
            val result = ApkVerifier.Builder(inputs.files.single { it.extension == "apk" }).build().verify()
            check(result.isVerified) { "The APK's signature does not verify: ${result.allErrors}" }
            logger.quiet("signed by ${result.signerCertificates.single().subjectX500Principal}")
        }
    }
}

tasks.register("checkApiLevel") {
    description = "Fails if the app calls an API that Android 8 lacks. Lint can check that only with Google's SDK."
    val compile = tasks.named<org.jetbrains.kotlin.gradle.tasks.KotlinCompile>("compileReleaseKotlin")
    val classes = compile.flatMap { it.destinationDirectory }
    inputs.dir(classes)
    doLast {
        ant.withGroovyBuilder {
            "taskdef"("resource" to "org/codehaus/mojo/animal_sniffer/antlib.xml", "classpath" to animalSniffer.asPath)
            "check-signature"("signature" to apiSignature.singleFile) {
                "path"("path" to classes.get())
                "annotation"("className" to "org.medproof.app.ChecksApiLevel")
                listOf("kotlin", "kotlinx", "com.sun.jna", "org.medproof").forEach { "ignore"("className" to "$it.*") }
            }
        }
    }
}

// The tests need a running node, which `cargo xtask test app` starts.
tasks.withType<Test>().configureEach {
    outputs.upToDateWhen { false }
    jvmArgs("-Xmx1g", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
    listOf("nodes", "demo", "pictures", "photographs").forEach { systemProperty("medproof.$it", setting(it).orEmpty()) }
    systemProperty("medproof.checkout", rootProject.file("../.."))
    systemProperty("medproof.target", cargoTarget)
    systemProperty("jna.library.path", cargoTarget.resolve("mobile"))
    systemProperty("robolectric.enabledSdks", testApiLevel)
    setting("excludeTests")?.let { filter.setExcludePatterns(*it.split(",").toTypedArray()) }
    testLogging {
        events("passed", "skipped", "failed")
        setExceptionFormat("full")
    }
}

/** Writes the anchor and the nodes as assets, and a manifest that opens the nodes' pack links in the app. */
abstract class EmbedRegister : DefaultTask() {
    @get:InputFile
    abstract val anchor: RegularFileProperty

    @get:Input
    abstract val nodes: ListProperty<String>

    @get:Input
    abstract val officialLookup: Property<String>

    @get:Input
    abstract val privacyPolicy: Property<String>

    @get:OutputDirectory
    abstract val assets: DirectoryProperty

    @get:OutputFile
    abstract val manifest: RegularFileProperty

    @TaskAction
    fun write() {
        val urls = nodes.get().map(::URI)
        for (url in urls) {
            require(url.scheme in setOf("http", "https") && url.host != null && url.path.isEmpty()) {
                "`$url` is not an address such as https://node.example"
            }
        }
        val folder = assets.get().asFile
        anchor.get().asFile.copyTo(folder.resolve("anchor.mpanchor"), overwrite = true)
        folder.resolve("nodes.txt").writeText(urls.joinToString("\n"))
        folder.resolve("lookup.txt").writeText(officialLookup.get())
        folder.resolve("privacy.txt").writeText(privacyPolicy.get())
        manifest.get().asFile.writeText(manifestFor(urls))
    }

    /** Declares GS1 Digital Links. They are unverified, because nodes serve no `assetlinks.json`. */
    private fun manifestFor(urls: List<URI>): String =
        """
        <manifest xmlns:android="http://schemas.android.com/apk/res/android">
            <application android:usesCleartextTraffic="${urls.any { it.scheme == "http" }}">
                <activity android:name="org.medproof.app.MainActivity" android:exported="true">
                    <intent-filter android:autoVerify="false">
                        <action android:name="android.intent.action.VIEW" />
                        <category android:name="android.intent.category.DEFAULT" />
                        <category android:name="android.intent.category.BROWSABLE" />
                        ${urls.joinToString("") { """<data android:scheme="${it.scheme}" /><data android:host="${it.host}" />""" }}
                        <data android:pathPrefix="/01/" />
                        <data android:pathPrefix="/8006/" />
                        <data android:pathPrefix="/00/" />
                    </intent-filter>
                </activity>
            </application>
        </manifest>
        """.trimIndent()
}
