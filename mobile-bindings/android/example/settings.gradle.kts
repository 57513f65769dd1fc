// A new app that follows docs/en/library/android.md.
pluginManagement {
    repositories {
        mavenCentral()
        google()
    }
}

dependencyResolutionManagement {
    repositories {
        maven("medproof")
        mavenCentral()
        google()
    }
}

include(":app")
