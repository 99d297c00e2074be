#!/bin/sh
# Promotes a standby site, after the first site was lost: runs the steps of docs/standby.md on the machines of its learners.
# Without --yes it only shows what would be lost. If it fails or is interrupted before it starts the nodes, run it again.
set -eu

usage() {
    cat >&2 <<END
usage: sh promote.sh [--yes] [--force] [--partial] MACHINE...
  --yes      stops the learners, makes them the only voters, and starts them
  --force    also if the first site answers
  --partial  also if the cluster has other learners, which cease to be members
The defaults of these variables fit docs/installing.md:
  BALSA_REMOTE           is run with a machine and a command line: $remote
  BALSA_COMMAND          $balsa
  BALSA_CONFIG           $config
  BALSA_STOP             $stop
  BALSA_START            $start
  BALSA_RECOVER_OPTIONS  more options of balsa recover, such as --copy-to DIR
  BALSA_WAIT             how often to look for the new leader, a second apart: $looks
END
    exit 2
}

remote=${BALSA_REMOTE:-ssh}
balsa=${BALSA_COMMAND:-sudo -u balsa /opt/balsa/bin/balsa}
config=${BALSA_CONFIG:-/etc/balsa/node.conf}
stop=${BALSA_STOP:-sudo systemctl stop balsa}
start=${BALSA_START:-sudo systemctl start balsa}
options=${BALSA_RECOVER_OPTIONS:-}
looks=${BALSA_WAIT:-120}

yes='' force='' partial='' machines=''
for word in "$@"; do
    case $word in
        --yes) yes=1 ;;
        --force) force=--force ;;
        --partial) partial=1 ;;
        -* | '') usage ;;
        *) machines="$machines $word" ;;
    esac
done
[ -n "$machines" ] || usage
case $looks in *[!0-9]*) usage ;; esac

# Machines and tokens may have brackets, which are no file patterns here.
set -f
log=$(mktemp)
trap 'rm -f "$log"' EXIT
trap 'exit 130' INT TERM
state="Nothing was changed."

fail() {
    printf 'promote.sh: %s\n%s\n' "$1" "$state" >&2
    exit 1
}

on() {
    $remote "$1" "$2" </dev/null
}

# Prints a number, a string or a list of numbers from the JSON of balsa, which is one line.
field() {
    printf '%s\n' "$2" | sed -n -e "s/.*\"$1\":\"\([^\"]*\)\".*/\1/p" -e "s/.*\"$1\":\[\([0-9,]*\)\].*/\1/p" \
        -e "s/.*\"$1\":\([0-9][0-9]*\).*/\1/p" | tr , ' '
}

has() {
    case " $1 " in *" $2 "*) ;; *) return 1 ;; esac
}

# Sets $witness to the first machine that has a status, and $leader to the leader in it, or to 0.
look() {
    witness='' leader=0
    for machine in $machines; do
        found=$(field leader "$(on "$machine" "$balsa status --config $config --output json" 2>"$log" || true)")
        if [ -n "$found" ]; then
            witness=$machine leader=$found
            return
        fi
    done
}

# Prints the ids of the learners that the node on a machine knows, if it runs.
learners() {
    on "$1" "$balsa status --config $config --output json" 2>/dev/null |
        sed -n 's/.*"learners":\[\([^]]*\)\].*/\1/p' | tr '{' '\n' | sed -n 's/.*"id":\([0-9][0-9]*\).*/\1/p'
}

require_named() {
    for learner in $1; do
        if ! has "$ids" "$learner" && [ -z "$partial" ]; then
            fail "node $learner is a learner too, and may have more log. Name its machine, or add --partial if it is lost."
        fi
    done
}

# The exit code of status is 1 while any member needs attention, as the lost ones do.
show_status() {
    on "$witness" "$balsa status --config $config" || true
}

# Sets $answer.
recover() {
    if ! answer=$(on "$1" "$balsa recover --config $config --standby --json $force $options $2" 2>"$log"); then
        cat "$log" >&2
        fail "balsa recover has failed on $1."
    fi
    sed -n "s|^warning: |$1: warning: |p" "$log" >&2
}

echo "== What a promotion would lose"
look
if [ -n "$witness" ]; then
    show_status
else
    cat "$log" >&2
    echo "no node answers, so the lag is unknown"
fi
if [ "$leader" != 0 ] && [ -z "$force" ]; then
    fail "node $leader leads, so the cluster is not lost. If it is at the first site, balsa member switch loses nothing."
fi

echo "== Checking the machines"
ids=''
for machine in $machines; do
    id=$(on "$machine" "$balsa config show --config $config" | sed -n 's/^balsa\.node\.id .* "*\([0-9][0-9]*\)"* *$/\1/p')
    [ -n "$id" ] || fail "the node's id could not be read on $machine."
    has "$ids" "$id" && fail "node $id is named twice, the second time as $machine."
    ids="$ids $id"
done
if [ -n "$witness" ] && [ -z "$partial" ]; then
    # A learner that lags may not know all the others.
    for machine in $machines; do
        require_named "$(learners "$machine")"
    done
fi
if [ -z "$yes" ]; then
    echo "nothing was changed; make sure that the first site stays down, and add --yes to promote"
    exit 0
fi

echo "== Stopping the learners"
state="Learners may be stopped. Remove the cause, and run this again."
for machine in $machines; do
    on "$machine" "$stop" || fail "the node on $machine could not be stopped."
done

echo "== Reading their logs"
tokens=''
for machine in $machines; do
    recover "$machine" ""
    id=$(field id "$answer")
    token=$(field token "$answer")
    [ -n "$token" ] || fail "balsa recover has printed no token on $machine."
    tokens="$tokens '$token'"
    # The log of a learner that was not running may name further ones.
    require_named "$(field otherLearners "$answer")"
    echo "$machine: the log of node $id ends at index $(field lastIndex "$answer") of term $(field lastTerm "$answer")"
done

echo "== Promoting"
state="Some learners may be promoted already, so start none of them. Remove the cause, and run this again."
first=''
for machine in $machines; do
    recover "$machine" "--yes --survivors $tokens"
    recovery=$(field recovery "$answer")
    first=${first:-$recovery}
    if [ -z "$recovery" ] || [ "$recovery" != "$first" ]; then
        fail "$machine reports the recovery '$recovery', and not '$first'."
    fi
    echo "$machine: ready for recovery $recovery; its previous data is in $(field copy "$answer")"
done
echo "the history $(field history "$answer") continues the log of node $(field chosenId "$answer") after index $(field chosenIndex "$answer")"

echo "== Starting the voters"
state="The promotion is written, so do not run this again. Start the nodes that do not run, and read their logs."
unstarted=''
for machine in $machines; do
    on "$machine" "$start" || unstarted="$unstarted $machine"
done
[ -z "$unstarted" ] || fail "the node could not be started on$unstarted."
look
while ! has "$ids" "$leader"; do
    looks=$((looks - 1))
    [ "$looks" -gt 0 ] || fail "none of the nodes$ids leads yet."
    sleep 1
    look
done
show_status
echo "promoted: node $leader leads"
