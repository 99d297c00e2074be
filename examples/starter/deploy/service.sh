#!/bin/sh
# Starts and installs your service, as /opt/my-service/service.sh: see docs/deploying.md.
#
#   service.sh run          what the systemd unit runs
#   service.sh install JAR  as root: makes the jar's AOT cache, and puts both in place for the next start
set -eu

# Needs Java 25. Give the heap four times the size of your state, and at least 1 GiB.
java="/usr/bin/java @/opt/balsa/jvm.args -Xms1g -Xmx1g -XX:+UseG1GC -XX:+ExitOnOutOfMemoryError"
config=/etc/balsa/node.conf
home=$(cd "$(dirname "$0")" && pwd)

# A cache is named after its jar's checksum, because JDK 25.0.3 would run the classes in the cache of any other jar.
cache_of() {
  echo "$home/$(cksum <"$1" | tr ' ' -).aot"
}

# Has no network but its own loopback, and no access to the node's data and keys. Its heap starts small, and the kernel kills it first.
isolated() {
  timeout -s KILL 150 nice choom -n 1000 -- unshare --net sh -ec 'ip link set lo up; exec "$@"' sh \
    setpriv --reuid balsa-train --regid balsa-train --clear-groups --no-new-privs env -C "$work" BALSA_TRAIN=true \
    $java -Xms64m -Xmn64m -XX:-AlwaysPreTouch -Djava.io.tmpdir="$work" -XX:AOTConfiguration=profile "$@" -jar "$jar" $config
}

# In two steps, because with -XX:AOTCacheOutput both JVMs need their memory at once. Root does not read the result, which could be a link.
train() {
  { id balsa-train 2>/dev/null || useradd --system --user-group --no-create-home --shell /usr/sbin/nologin balsa-train; } &&
    install -d -m 700 -o balsa-train "$work" &&
    isolated -XX:AOTMode=record &&
    isolated -XX:AOTMode=create -XX:AOTCache=cache &&
    setpriv --reuid balsa-train --regid balsa-train --clear-groups cat "$work/cache" >"$home/next/cache" &&
    chmod 644 "$home/next/cache" &&
    sync "$home/next/cache" &&
    mv "$home/next/cache" "$cache"
}

case "$# ${1:-}" in
  "1 run")
    cache=$(cache_of "$home/my-service.jar")
    [ ! -s "$cache" ] || java="$java -XX:AOTCache=$cache"
    exec $java -jar "$home/my-service.jar" $config
    ;;
  "2 install")
    # Files are only renamed and deleted, so a running process keeps its own.
    jar=$home/next/my-service.jar
    work=$home/next/work
    rm -rf "$home/next"
    install -D -m 644 "$2" "$jar"
    cache=$(cache_of "$jar")
    echo "making the AOT cache"
    train </dev/null >"$home/train.log" 2>&1 || echo "the training failed, so starts may be slower: see $home/train.log" >&2
    sync "$jar"
    mv "$jar" "$home"
    rm -rf "$home/next"
    find "$home" -maxdepth 1 -name '*.aot' ! -path "$cache" -delete
    ;;
  *)
    echo "usage: service.sh run | service.sh install JAR" >&2
    exit 2
    ;;
esac
