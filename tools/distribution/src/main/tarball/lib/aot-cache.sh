# Decides whether an AOT cache may be used. ./balsa, bin/balsa and the starter's service.sh source this file, and each defines
# cache_key, which calls aot_key.
#
# The JVM's own check is not enough. JDK 25.0.3 runs the classes of a replaced jar from the cache, and some flags make its start fail.
# So a training records its inputs in CACHE.key, and a start with other inputs gets no cache.

# aot_key JVM-ARGS-FILE "FLAGS" JAR...
# Prints a checksum of the flags, except the size of the heap, and of the jars with their paths.
aot_key() (
  set -f
  flags=$(
    for flag in "@$1" $2 ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}; do
      case $flag in
        (-Xm[nsx]*) ;;
        (@* | -XX:VMOptionsFile=* | -XX:Flags=*) sed '/^ *#/d' "${flag#*[@=]}" ;;
        (*) printf '%s\n' "$flag" ;;
      esac
    done
  )
  case $flags in
    *-javaagent:* | *-agentlib:* | *-agentpath:* | *-Xrun* | *-Xshare:*)
      echo "balsa: an AOT cache does not work with an agent or -Xshare; remove that flag, or run without a cache" >&2
      exit 2
      ;;
  esac
  shift 2
  { printf '%s\n' "$flags" && cksum "$@"; } | cksum
)

# aot_train CACHE COMMAND...
# Runs the command that writes the cache, and records the inputs that it began with.
aot_train() {
  aot_cache=$1
  shift
  aot_inputs=$(cache_key) && "$@" && aot_sum=$(cksum <"$aot_cache") && rm -f "$aot_cache.key" &&
    echo "$aot_inputs $aot_sum" >"$aot_cache.key"
}

# aot_fits CACHE
aot_fits() {
  [ -r "$1" ] && [ -r "$1.key" ] && [ "$(cat "$1.key")" = "$(cache_key 2>/dev/null) $(cksum <"$1")" ]
}

# aot_is_training ARGUMENT...
# Whether a launcher was called with "train FILE", as opposed to "train --help".
aot_is_training() {
  [ $# -eq 2 ] && [ "$1" = train ] && [ "${2#-}" = "$2" ]
}
