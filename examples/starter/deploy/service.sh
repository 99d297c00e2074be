#!/bin/sh
# Starts and installs your service, as /opt/my-service/service.sh: see docs/deploying.md.
#
#   service.sh run          what the systemd unit runs
#   service.sh install JAR  as root: puts the jar in place for the next start
#   service.sh train        as root, optional: makes an AOT cache, which shortens the starts of the installed jar
set -eu

# Needs Java 25. Give the heap four times the size of your state, and at least 1 GiB.
flags="-Xms1g -Xmx1g -XX:+UseG1GC -XX:+ExitOnOutOfMemoryError"
java="/usr/bin/java @/opt/balsa/jvm.args $flags"
config=/etc/balsa/node.conf
home=$(cd "$(dirname "$0")" && pwd)
jar=$home/my-service.jar
cache=$home/my-service.aot
work=$home/training

cache_key() {
  aot_key /opt/balsa/jvm.args "$flags" "$jar"
}

# Has no network but its own loopback, and no access to the node's data and keys. Its heap starts small, and the kernel kills it first.
isolated() {
  timeout -s KILL 150 nice choom -n 1000 -- unshare --net sh -ec 'ip link set lo up; exec "$@"' sh \
    setpriv --reuid balsa-train --regid balsa-train --clear-groups --no-new-privs env -C "$work" BALSA_TRAIN=true \
    $java -Xms64m -Xmn64m -XX:-AlwaysPreTouch -Djava.io.tmpdir="$work" -XX:AOTConfiguration=profile "$@" -jar "$jar" $config
}

# In two steps, because with -XX:AOTCacheOutput both JVMs need their memory at once. Root does not read the result, which could be a link.
train() {
  { id balsa-train >/dev/null 2>&1 || useradd --system --user-group --no-create-home --shell /usr/sbin/nologin balsa-train; } &&
    rm -rf "$work" "$cache" &&
    install -d -m 700 -o balsa-train "$work" &&
    isolated -XX:AOTMode=record &&
    isolated -XX:AOTMode=create -XX:AOTCache=cache &&
    setpriv --reuid balsa-train --regid balsa-train --clear-groups cat "$work/cache" >"$cache" &&
    rm -r "$work"
}

case "$# ${1:-}" in
  "1 run")
    if [ -e "$cache" ] && . /opt/balsa/lib/aot-cache.sh && aot_fits "$cache"; then
      java="$java -XX:AOTCache=$cache"
    fi
    exec $java -jar "$jar" $config
    ;;
  "2 install")
    # Files are only renamed and deleted, so a running process keeps its own.
    install -m 644 "$2" "$jar.new"
    sync "$jar.new"
    mv "$jar.new" "$jar"
    rm -f "$home"/*.aot "$cache.key"
    ;;
  "1 train")
    . /opt/balsa/lib/aot-cache.sh
    umask 022
    aot_train "$cache" train </dev/null
    ;;
  *)
    echo "usage: service.sh run | service.sh install JAR | service.sh train" >&2
    exit 2
    ;;
esac
