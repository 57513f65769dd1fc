#!/bin/bash
# Runs the vectors through an APK's arm64 verifier, with Debian's arm64 Python under qemu-user.
#
#   on-arm64.sh CACHE_FOLDER APK PYTHON_PACKAGE
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
source "$here/debian.sh"
cache=$1 apk=$2 package=$3

mkdir -p "$cache"
cd "$cache"
if [ ! -d root ]; then
    use_debian bookworm arm64 deb
    debian install --download-only --no-install-recommends python3.11
    for file in archives/*.deb; do dpkg -x "$file" unpacked; done
    mv unpacked root
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cp -r "$package" medproof
unzip -qoj "$apk" lib/arm64-v8a/libmedproof_mobile.so -d medproof

# Stand-ins for Android's system libraries. glibc has every function that the verifier calls, except this name for errno
# and the system properties, which are all empty here.
clang --target=aarch64-linux-gnu -fPIC -c -x c -o bionic.o - <<'END'
int *__errno_location(void);
int *__errno(void) { return __errno_location(); }
int __system_property_get(const char *name, char *value) { return *value = 0; }
END
lld=$(rustc --print target-libdir)/../bin/rust-lld
for name in c dl m log; do "$lld" -flavor gnu -shared -soname "lib$name.so" -o "lib$name.so" bionic.o; done

cd "$here/../../mobile-bindings/python/tests"
qemu-aarch64 -L "$cache/root" -E "LD_LIBRARY_PATH=$work" -E "PYTHONPATH=$work" "$cache/root/usr/bin/python3.11" \
    -B -m unittest --verbose test_vectors test_answer_vectors
