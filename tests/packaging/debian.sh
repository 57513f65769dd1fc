#!/bin/bash
# Installs, runs, upgrades and purges the Debian package on this machine, as root.
#   debian.sh PACKAGES_FOLDER [PAGES]   PAGES is a folder with the pages, for a program that has none built in
#   debian.sh --obstacle                prints why the test cannot run here, if there is a reason
# It needs no running systemd: it runs the unit's commands under strace, and compares the trace with the unit's limits.
set -Eeuo pipefail
folders=(/var/lib/medproof /var/backups/medproof)
unit=/lib/systemd/system/medproof.service
standby=/lib/systemd/system/medproof-standby.service
data=/var/lib/medproof/data

obstacle() {
    [ "$EUID" = 0 ] || echo "installing needs root"
    for tool in dpkg systemd-analyze strace setpriv curl python3; do
        command -v $tool >/dev/null || echo "$tool is absent"
    done
    for path in "${folders[@]}" /usr/bin/medproof /etc/systemd/system/medproof.service; do
        [ ! -e "$path" ] || echo "$path exists"
    done
    ! getent passwd medproof >/dev/null || echo "the user medproof exists"
}
if [ "$1" = --obstacle ]; then obstacle; exit; fi
if obstacle | grep .; then exit 1; fi

package=$(realpath "$1"/medproof_*_"$(dpkg --print-architecture)".deb)
here=$(dirname "$(realpath "$0")") pages=${2:+$(realpath "$2")} work=$(mktemp -d) tracer= pid=
setting() { sed -n "s/^$1=//p" $unit; }
running() { python3 -c 'import json, sys; print(json.load(sys.stdin)[sys.argv[1]])' "$1" <$data/run.json; }
get() { curl -fs --noproxy '*' "$(running api)$1" -o "$work/response"; }
node() { "${as_user[@]}" /usr/bin/medproof "$@"; }
checksums() { find "${folders[@]}" -type f -exec sha256sum {} + | sort; }
start() {
    strace -f -qq -o "$work/trace.$1" "${as_user[@]}" $(setting ExecStart) >>"$work/log" 2>&1 &
    tracer=$!
    for _ in {1..600}; do
        if [ -e $data/run.json ] && pid=$(running pid) && get /health/ready; then return; fi
        kill -0 $tracer
        sleep 0.2
    done
    false
}
stop() { kill "${pid:-$tracer}"; wait $tracer; tracer= pid=; }
clean_up() {
    [ $? = 0 ] || tail "$work/log" || true
    set +e
    [ -z "$tracer" ] || stop
    dpkg --purge medproof &>/dev/null
    userdel medproof
    rm -rf "${folders[@]}" "$work"
}
trap clean_up EXIT
trap 'echo "failed: $BASH_COMMAND" >&2' ERR
cd /

dpkg --path-include='/usr/share/*' --install "$package"
ls /usr/share/{man/{,zh_CN/}man1/medproof.1.gz,medproof/{prometheus-alerts.yml,grafana-dashboard.json}}
bash -n /usr/share/bash-completion/completions/medproof
for file in $unit $standby; do
    systemd-analyze verify --man=false $file
    systemd-analyze security --offline=true --threshold=29 $file | tail -n 1
    [ ! -L "/etc/systemd/system/multi-user.target.wants/${file##*/}" ]
done
grep -x 'Conflicts=medproof.service' $standby
grep -x 'ExecStart=/usr/bin/medproof standby run' $standby

# The empty PATH keeps the node from asking this machine's time service.
as_user=(setpriv --reuid "$(setting User)" --regid "$(setting Group)" --clear-groups --no-new-privs
    env -i PATH=/nonexistent "$(setting Environment)")
node init --name Hospital
sed -i 's/127.0.0.1:741[01]/127.0.0.1:0/' $data/config.toml
if [ -n "$pages" ]; then
    cp -r "$pages" /var/lib/medproof/pages
    sed -i 's|^\[api\]|&\nweb_dir = "/var/lib/medproof/pages"|' $data/config.toml
fi
start first
for page in / /console/ /my/; do get $page; grep -qi '<!doctype html' "$work/response"; done
node medicine add --product 09504000059101 --name-zh 洗剂 --name-en Lotion --holder Hospital --form lotion --strength 1 --pack-size 1
node patient add --family Examplepatient --given Mei
MAINPID=$pid sh -c "$(setting ExecReload)"
node backup /var/backups/medproof/first

dpkg-deb --raw-extract "$package" "$work/next"
sed -i 's/^Version: .*/&.1/' "$work/next/DEBIAN/control"
dpkg-deb -Znone --build "$work/next" "$work/next.deb"
dpkg --install "$work/next.deb"
get /health/live
stop
start upgraded
node medicine list Lotion | grep 09504000059101
stop
python3 "$here/unit_limits.py" $unit "$work"/trace.*

checksums >"$work/before"
grep -q keys/store.key "$work/before"
for action in --remove --purge; do
    dpkg $action medproof
    [ ! -e /usr/bin/medproof ]
    checksums | diff "$work/before" -
    [ "$(stat -c %U:%a /var/lib/medproof)" = medproof:700 ]
done
echo "the package passed"
