# Holds a server that offers a part of Redis against Redis' own tests.
#
#   tclsh conformance.tcl REDIS-SOURCE HOST PORT [UNIT...]
#
# Everything in the server is deleted. A test that fails counts only when it needed no more than the server offers: no command
# that COMMAND LIST leaves out, nothing that the server answers it does not support, and nothing of the list below.

set beyond {not supported|longer than balsa\.|unknown subcommand}

# Tests by name, and what they need that docs/redis/redis-commands.md excludes.
set excluded {
    {Keyspace notifications: new key test} {events of the class n}
    {unsubscribe inside multi, and publish to self} {subscriptions in a transaction}
    {PUBLISH/SUBSCRIBE after UNSUBSCRIBE without arguments} {an order among commands of two connections}
    {PUBLISH/PSUBSCRIBE after PUNSUBSCRIBE without arguments} {an order among commands of two connections}
    {ZRANGESTORE BYLEX} {an order of names among different scores}
    {ZRANGE BYLEX} {an order of names among different scores}
    {Regression for pattern matching very long nested loops} {a limit of stars in a pattern}
}

lassign $argv tree host port
set units [lrange $argv 3 end]
if {$port eq ""} {
    puts stderr "usage: tclsh conformance.tcl REDIS-SOURCE HOST PORT \[UNIT...\]"
    exit 2
}
if {$units eq ""} {
    set units {unit/type/string unit/type/incr unit/type/hash unit/type/list unit/type/set unit/type/zset unit/bitops
        unit/expire unit/keyspace unit/scan unit/multi unit/pubsub unit/protocol unit/quit}
}
cd $tree

# All of the helper but its last step, which would start processes.
set denied {-needs:debug -needs:repl -needs:config-maxmemory -needs:config-resetstat -needs:save -slow}
set argv [list --host $host --port $port --singledb --ignore-encoding --ignore-digest --durable --tags $denied]
set file [open tests/test_helper.tcl]
set helper [read $file]
close $file
eval [string range $helper 0 [string last "\nif {\$::client}" $helper]]

set offered {}
set missing ""
set before {}
set test_server_fd ""
set passed 0
set failed 0
set needs [dict create]

# What a test reports, instead of telling another process.
proc send_data_packet {fd status data {elapsed 0}} {
    switch $status {
        testing {
            set ::missing ""
            set ::before [array names ::redis::fd]
        }
        ok {incr ::passed}
        err {
            set name [regsub { in [a-z/0-9-]+$} [lindex [split $data "\n"] 0] ""]
            if {[dict exists $::excluded $name]} {
                set ::missing [dict get $::excluded $name]
            } elseif {$::missing eq "" && [regexp $::beyond $data]} {
                set ::missing "what is refused"
            }
            if {$::missing eq ""} {
                incr ::failed
                puts "FAILED $data\n"
            } else {
                dict incr ::needs $::missing
            }
            startAnew
        }
    }
}

# A test that ends early leaves its connections in any state.
proc startAnew {} {
    foreach id [array names ::redis::fd] {
        if {$id ni $::before} {
            catch {::redis::redisHandle$id close}
        }
    }
    catch {reconnect}
}

proc run_external_server_test {code overrides} {
    set client [redis $::host $::port]
    lappend ::servers [dict create host $::host port $::port client $client config [dict create port $::port]]
    $client flushall
    set ::missing ""
    if {[catch {uplevel 2 $code} error]} {
        send_data_packet "" err "between the tests of $::curfile: $error\n$::errorInfo"
    }
    catch {[srv 0 client] close}
    lpop ::servers
}

# Settings of how Redis stores values mean nothing to another server. A command that is not offered ends the test.
rename ::redis::__dispatch__ ::redis::dispatch
proc ::redis::__dispatch__ {id method args} {
    set name [string tolower $method]
    if {$name eq "config" && [regexp -- {-(max|compress|min)-|^lazy} [lindex $args 1]]} {
        return [expr {[string tolower [lindex $args 0]] eq "get" ? [list [lindex $args 1] 0] : "OK"}]
    }
    if {$::offered ne "" && $name ni $::offered && [info commands ::redis::__method__$method] eq ""} {
        set ::missing $name
        return -code [expr {$::cur_test ne ""}] "ERR $name is not offered"
    }
    set code [catch {::redis::dispatch $id $method {*}$args} reply]
    if {$code == 1 && [regexp $::beyond $reply]} {
        set ::missing "what is refused"
    }
    return -code $code $reply
}

# In a procedure, so that the variables of one unit are unknown to the next.
proc run {unit} {
    source tests/$unit.tcl
}

set client [redis $host $port]
set offered [$client command list]
$client close
foreach unit $units {
    set ::curfile $unit
    set passedBefore $passed
    set failedBefore $failed
    run $unit
    puts "$unit: [expr {$passed - $passedBefore}] passed, [expr {$failed - $failedBefore}] failed"
}
set leftOut 0
foreach {need count} [lsort -stride 2 -index 1 -integer -decreasing $needs] {
    puts "$count left out: they need $need"
    incr leftOut $count
}
puts "$passed of [expr {$passed + $failed}] tests passed, $leftOut were left out"
exit [expr {$failed > 0}]
