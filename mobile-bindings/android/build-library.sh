#!/bin/sh
# Builds the verifier's shared library for Android. Google's NDK is optional.
#
#   mobile-bindings/android/build-library.sh FOLDER [ABI]...
#
# puts it into FOLDER/ABI for each of `arm64-v8a`, `armeabi-v7a` and `x86_64` that is named; for `arm64-v8a` if none is. Needs
# rustup and `ar`, and for `armeabi-v7a` GCC for that processor (Debian: `gcc-arm-linux-gnueabi`). Android's own libraries are linked
# by their names: empty ones stand for them. With `-z defs` the linker refuses a name that they lack. The unwinder is that of Rust's
# musl target; for 32-bit ARM it is GCC's, whose licence lets any program have it. Pages have 16 KB, as Android 15 and later ask for.
#
# With `LIBRARIES="mobile scanner"` in the environment it also builds the scanner, which the app for patients has.
# With `ANDROID_NDK_HOME` (r28 or later) and cargo-ndk 4 it uses the NDK instead, which can also build `x86`.
set -eu

folder=$1; shift
[ $# -gt 0 ] || set -- arm64-v8a
mkdir -p "$folder"
folder=$(CDPATH='' cd -- "$folder" && pwd)
checkout=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
target=${CARGO_TARGET_DIR:-$checkout/target}
sysroot=$(rustc --print sysroot)
lld=$sysroot/lib/rustlib/$(rustc -vV | sed -n 's/^host: //p')/bin/rust-lld

# What the libraries call.
libc="__errno abort calloc clock_gettime close fflush fprintf free fstat fwrite getauxval getcwd getenv gettid lseek64 malloc memcmp memcpy
 memmove memset mmap munmap open posix_memalign pthread_getspecific pthread_key_create pthread_key_delete pthread_setspecific
 read readlink realloc realpath snprintf stat strerror_r strlen syscall write writev stderr __system_property_get"
# What musl's unwinder calls besides.
locks="pthread_rwlock_rdlock pthread_rwlock_unlock pthread_rwlock_wrlock"

# NAME ASSEMBLY: an object file.
object() {
    printf '#![no_std]\n#![crate_type="lib"]\ncore::arch::global_asm!(r#"\n.text\n%s\n"#);\n' "$2" > "$1.rs"
    rustc --target "$triple" -Cpanic=abort --emit=obj -o "$1.o" "$1.rs"
}

# NAME SYMBOL...: a library that has the names alone.
names() {
    name=$1; shift
    object "$name" "$(for symbol in "$@"; do printf '.globl %s\n.type %s STT_FUNC\n%s: .long 0\n' "$symbol" "$symbol" "$symbol"; done)"
    "$lld" -flavor gnu -shared -soname "$name.so" -o "$name.so" "$name.o"
}

build() {
    abi=$1 triple=$2 unwinder=$3 jump=$4 more=$5
    rustup --quiet target add "$triple"
    parts=$target/android-parts/$abi
    mkdir -p "$parts" "$folder/$abi"
    cd "$parts"
    # shellcheck disable=SC2086
    names libc $libc $more
    names libdl dl_iterate_phdr dladdr
    names libm hypotf sqrt
    names liblog __android_log_write
    # Two names differ between musl and Android.
    object shim ".globl __errno_location
.hidden __errno_location
.type __errno_location STT_FUNC
__errno_location: $jump __errno
.globl __assert_fail
.hidden __assert_fail
.type __assert_fail STT_FUNC
__assert_fail: $jump abort"
    cp "$unwinder" libunwind.a
    ar r libunwind.a shim.o
    cd "$checkout"
    name=$(echo "$triple" | tr 'a-z-' 'A-Z_')
    for library in ${LIBRARIES:-mobile}; do
        env "CARGO_TARGET_${name}_LINKER=$lld" \
            "CARGO_TARGET_${name}_RUSTFLAGS=-Clinker-flavor=ld.lld -L$parts -Clink-arg=-zdefs -Clink-arg=-zmax-page-size=16384 -Clink-arg=--strip-all" \
            cargo rustc --locked --package "medproof-$library" --lib --crate-type cdylib --profile mobile --target "$triple" -- "-Clink-arg=-soname=libmedproof_$library.so"
        cp "$target/$triple/mobile/libmedproof_$library.so" "$folder/$abi/"
    done
}

# TARGET: the unwinder that Rust brings for it.
of_musl() {
    rustup --quiet target add "$1"
    echo "$sysroot/lib/rustlib/$1/lib/self-contained/libunwind.a"
}

# The profile keeps symbols that only the bindings generator reads, so strip them here.
build_with_ndk() {
    cd "$checkout"
    strip=$(find "$ANDROID_NDK_HOME/toolchains/llvm/prebuilt" -name llvm-strip | head -n 1)
    for library in ${LIBRARIES:-mobile}; do
        cargo ndk --target "$abi" --output-dir "$folder" build --package "medproof-$library" --profile mobile
        "$strip" --strip-all "$folder/$abi/libmedproof_$library.so"
    done
}

build_without_ndk() {
    case $abi in
        arm64-v8a) build "$abi" aarch64-linux-android "$(of_musl aarch64-unknown-linux-musl)" b "$locks" ;;
        armeabi-v7a) build "$abi" armv7-linux-androideabi "$(arm-linux-gnueabi-gcc -print-file-name=libgcc_eh.a)" b "" ;;
        x86_64) build "$abi" x86_64-linux-android "$(of_musl x86_64-unknown-linux-musl)" jmp "$locks" ;;
        *) echo "$abi: expected arm64-v8a, armeabi-v7a or x86_64; x86 needs the NDK and cargo-ndk" >&2; exit 2 ;;
    esac
}

for abi in "$@"; do
    if [ -n "${ANDROID_NDK_HOME:-}" ] && command -v cargo-ndk > /dev/null; then build_with_ndk; else build_without_ndk; fi
    # Phones with 16 KB pages have 64-bit processors.
    case $abi in *64*) ;; *) continue ;; esac
    if readelf --program-headers --wide "$folder/$abi"/*.so | grep -w LOAD | grep -qv '0x4000$'; then
        echo "$folder/$abi has a library that is not aligned to 16 KB pages" >&2
        exit 1
    fi
done
