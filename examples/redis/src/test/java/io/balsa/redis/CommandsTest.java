package io.balsa.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every command by the bytes that go over the wire. */
class CommandsTest {
    private Served served;

    @BeforeEach
    void open() throws IOException {
        served = new Served();
    }

    @AfterEach
    void close() throws InterruptedException {
        served.close();
    }

    @Test
    void stringsAreSetAndRead() throws IOException {
        answers("+OK\r\n$1\r\nv\r\n$-1\r\n", "set k v", "get k", "get none");
        answers("$-1\r\n+OK\r\n$-1\r\n$1\r\na\r\n", "set n a xx", "set n a nx", "set n b nx", "set n c nx get");
        answers(":0\r\n:1\r\n", "setnx k x", "setnx fresh x");
        answers("$1\r\nv\r\n$1\r\nw\r\n$-1\r\n", "getset k w", "getdel k", "getdel k");
        answers("+OK\r\n*3\r\n$1\r\n1\r\n$-1\r\n$1\r\n2\r\n", "mset a 1 b 2", "mget a none b");
        answers(":3\r\n:6\r\n:6\r\n:0\r\n", "append s abc", "append s def", "strlen s", "strlen none");
        answers("$3\r\nbcd\r\n$2\r\nef\r\n$0\r\n\r\n", "getrange s 1 3", "substr s -2 -1", "getrange none 0 -1");
        answers(":1\r\n:0\r\n*2\r\n$1\r\n1\r\n$-1\r\n", "msetnx x 1 y 2", "msetnx z 3 x 4", "mget x z");
        answers("-ERR wrong number of arguments for 'msetnx' command\r\n", "msetnx a 1 b");
    }

    @Test
    void clusterClientsFindOneShard() throws IOException {
        String host = "$9\r\n127.0.0.1\r\n:" + served.port() + "\r\n";
        String id = "0".repeat(39) + "1";
        answers("*1\r\n*3\r\n:0\r\n:16383\r\n*4\r\n" + host + "$40\r\n" + id + "\r\n*0\r\n", "cluster slots");
        answers(
                "$40\r\n" + id + "\r\n:12182\r\n+OK\r\n+OK\r\n",
                "cluster myid",
                "cluster keyslot foo",
                "readonly",
                "readwrite");
        assertThat(served.say("cluster nodes"))
                .contains(id + " 127.0.0.1:" + served.port() + "@1 myself,master - 0 0 1 connected 0-16383\n");
        assertThat(served.say("cluster info")).contains("cluster_state:ok\r\n", "cluster_known_nodes:1\r\n");
        assertThat(served.say("cluster shards")).contains("$6\r\nmaster\r\n", "$6\r\nonline\r\n");
        answers(
                "-ERR unknown subcommand 'meet'. Try CLUSTER HELP.\r\n"
                        + "-ERR wrong number of arguments for 'cluster|keyslot' command\r\n",
                "cluster meet",
                "cluster keyslot");
    }

    @Test
    void keysAreRenamed() throws IOException {
        answers("-ERR no such key\r\n+OK\r\n+OK\r\n", "rename a b", "set a 1", "rename a b");
        answers("+OK\r\n:0\r\n:1\r\n$1\r\n1\r\n", "set a 2", "renamenx b a", "renamenx b c", "get c");
    }

    @Test
    void timeIsThatOfTheLog() throws IOException {
        answers("*2\r\n$10\r\n1700000000\r\n$6\r\n123000\r\n", "time");
    }

    @Test
    void aKeyIsGoneWhenTheLogHasComeToItsTime() throws IOException {
        answers("+OK\r\n:10\r\n:1700000010\r\n", "set k v ex 10", "ttl k", "expiretime k");
        served.node.timeMs += 9_999;
        answers("$1\r\nv\r\n:1\r\n:0\r\n", "get k", "pttl k", "ttl k");
        served.node.timeMs += 1;
        answers(":-2\r\n$-1\r\n:0\r\n", "ttl k", "get k", "dbsize");
    }

    @Test
    void numbersCount() throws IOException {
        answers(":1\r\n:11\r\n:10\r\n:3\r\n", "incr n", "incrby n 10", "decr n", "decrby n 7");
        answers(
                "+OK\r\n"
                        + "-ERR value is not an integer or out of range\r\n"
                        + "-ERR value is not an integer or out of range\r\n",
                "set t x",
                "incr t",
                "incrby n 1.5");
        answers(
                "+OK\r\n-ERR increment or decrement would overflow\r\n-ERR decrement would overflow\r\n",
                "set m 9223372036854775807",
                "incr m",
                "decrby m -9223372036854775808");
    }

    @Test
    void keysAreCountedDeletedAndListed() throws IOException {
        answers("+OK\r\n:2\r\n:2\r\n:2\r\n", "mset a 1 b 2", "dbsize", "exists a b c", "exists a a");
        answers("+string\r\n+none\r\n", "type a", "type none");
        answers("*1\r\n$1\r\na\r\n*2\r\n$1\r\n0\r\n*2\r\n$1\r\nb\r\n$1\r\na\r\n", "keys a*", "scan 0");
        answers("*2\r\n$1\r\n0\r\n*1\r\n$1\r\nb\r\n", "scan 0 match b count 100 type string");
        answers("*2\r\n$1\r\n0\r\n*0\r\n", "scan 0 type list");
        answers(":1\r\n:1\r\n:1\r\n", "touch a none", "del a none", "unlink b none");
        answers("+OK\r\n:0\r\n", "flushall", "dbsize");
    }

    @Test
    void wrongUseIsToldInRedissWords() throws IOException {
        answers("-ERR wrong number of arguments for 'get' command\r\n", "get");
        answers("-ERR wrong number of arguments for 'mset' command\r\n", "mset a 1 b");
        answers("-ERR syntax error\r\n-ERR syntax error\r\n", "set k v nx xx", "set k v what");
        answers("-ERR invalid cursor\r\n-ERR syntax error\r\n", "scan x", "scan 0 count 0");
        answers("-ERR unknown command 'nonsense', with args beginning with: 'a' 'b' \r\n", "nonsense a b");
        answers("-ERR DB index is out of range\r\n", "select 1");
    }

    @Test
    void aNameIsTakenExactly() throws IOException {
        for (String name : new String[] {"\0get", "\0\0\0\0\0get", "get\0", "\0"}) {
            assertThat(served.say("*2\r\n$" + name.length() + "\r\n" + name + "\r\n$1\r\nk"))
                    .startsWith("-ERR unknown command '" + name + "'");
        }
    }

    @Test
    void whatIsNotSupportedIsRefusedNotIgnored() throws IOException {
        for (String command : new String[] {"ssubscribe c", "blpop l 1"}) {
            assertThat(served.say(command)).contains(" is not supported: ");
        }
    }

    @Test
    void theConnectionAnswersForItself() throws IOException {
        answers("+PONG\r\n$2\r\nhi\r\n$1\r\nx\r\n+OK\r\n", "ping", "ping hi", "echo x", "select 0");
        answers("$-1\r\n+OK\r\n$2\r\nme\r\n", "client getname", "client setname me", "client getname");
        answers("+OK\r\n+OK\r\n", "client setinfo lib-name x", "client no-evict on");
        assertThat(served.say("client list")).contains("id=").contains("cmd=client");
        answers("+OK\r\n", "quit", "ping");
        answers("+RESET\r\n", "reset");
    }

    @Test
    void theThirdVersionHasItsOwnNilAndMaps() throws IOException {
        String answer = served.say("get x", "hello 3", "get x", "hello 2", "get x");
        assertThat(answer).startsWith("$-1\r\n%7\r\n$6\r\nserver\r\n$5\r\nbalsa\r\n");
        assertThat(answer).contains("\r\n_\r\n*14\r\n").endsWith("$-1\r\n");
        answers("-NOPROTO unsupported protocol version\r\n", "hello 4");
    }

    @Test
    void theTableOfCommandsIsReal() throws IOException {
        int count = CommandTable.all().specs().size();
        answers(":" + count + "\r\n", "command count");
        assertThat(served.say("command"))
                .startsWith("*" + count + "\r\n*10\r\n$3\r\nacl\r\n:-2\r\n")
                .contains("*10\r\n$6\r\nappend\r\n:3\r\n");
        assertThat(served.say("command info get nonsense"))
                .startsWith("*2\r\n*10\r\n$3\r\nget\r\n:2\r\n")
                .endsWith("$-1\r\n");
        assertThat(served.say("command docs set")).contains("summary").contains("string");
    }

    /** Cluster clients ask for them when their positions are not fixed. The answers are those of Redis. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "get a | *1 $1 a",
                "mset a 1 b 2 | *2 $1 a $1 b",
                "rename a b | *2 $1 a $1 b",
                "del a b c | *3 $1 a $1 b $1 c",
                "zunionstore d 2 a b weights 1 2 | *3 $1 d $1 a $1 b",
                "zdiff 1 a withscores | *1 $1 a",
                "sintercard 2 a b limit 1 | *2 $1 a $1 b",
                "eval x 2 a b c | *2 $1 a $1 b",
                "evalsha_ro x 1 a | *1 $1 a",
                "eval x 0 a | *0",
                "ping | -ERR The command has no key arguments",
                "zunion 2 a | -ERR Invalid arguments specified for command",
                "zunion 0 a | -ERR Invalid arguments specified for command",
                "zunion x a | -ERR Invalid arguments specified for command",
                "zunionstore d 2 a | -ERR Invalid arguments specified for command",
                "nonsense a | -ERR Invalid command specified",
                "get | -ERR Invalid number of arguments specified for command",
            })
    void theKeysOfACommandAreFound(String command, String answer) throws IOException {
        assertThat(served.say("command getkeys " + command).replace("\r\n", " ").strip())
                .isEqualTo(answer);
    }

    @Test
    void infoTellsAboutRaft() throws IOException {
        assertThat(served.say("set k v", "info raft").replace("+OK\r\n", ""))
                .contains("# Raft\r\n")
                .contains("role:leader\r\n")
                .contains("durability:memory\r\n")
                .contains("members:1@localhost:1\r\n")
                .contains("member1:answers=yes,silent_ms=0,lag=0\r\nmember2:answers=no,lag=7\r\n")
                .contains("state_hash:");
        assertThat(served.say("info"))
                .contains("# Server")
                .contains("# Clients")
                .contains("db0:keys=1");
    }

    @Test
    void clientsFindAMasterAndWhetherItIsReady() throws IOException {
        assertThat(served.say("info replication"))
                .contains("# Replication\r\nrole:master\r\nconnected_slaves:0\r\nmaster_repl_offset:");
        assertThat(served.say("role")).startsWith("*3\r\n$6\r\nmaster\r\n:").endsWith("\r\n*0\r\n");
        assertThat(served.say("info"))
                .contains("loading:0\r\n")
                .contains("maxmemory_policy:noeviction\r\n")
                .contains("cluster_enabled:0\r\n");
    }

    @Test
    void benchmarksFindTheSettingsTheyAskFor() throws IOException {
        answers(
                "*2\r\n$4\r\nsave\r\n$0\r\n\r\n*2\r\n$10\r\nappendonly\r\n$3\r\nyes\r\n",
                "config get save",
                "config get appendonly");
        assertThat(served.say("config set save x")).startsWith("-ERR CONFIG SET is not supported");
    }

    private void answers(String expected, String... lines) throws IOException {
        assertThat(served.say(lines)).isEqualTo(expected);
    }
}
