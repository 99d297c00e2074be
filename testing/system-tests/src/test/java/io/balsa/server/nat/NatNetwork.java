package io.balsa.server.nat;

import io.balsa.cli.process.JavaCommand;
import io.balsa.harness.Program;
import io.balsa.server.cluster.TestNodes;
import java.util.List;
import java.util.UUID;

/**
 * Three network namespaces: inside, a router, and outside. The router masquerades with random ports, and forwards only UDP from inside to the
 * members' ports, and its replies. Needs root, {@code ip}, {@code nft} and {@code conntrack}.
 */
final class NatNetwork implements AutoCloseable {
    static final List<String> MEMBERS = List.of("192.0.2.2:9001", "192.0.2.2:9002", "192.0.2.2:9003");

    private static final String BUILD = """
        for space in inside router outside; do ip netns add $0-$space; ip -n $0-$space link set lo up; done
        connect() {
          ip -n $0-router link add $1 type veth peer name eth0 netns $0-$1
          ip -n $0-router addr add $2.1/24 dev $1
          ip -n $0-router link set $1 up
          ip -n $0-$1 addr add $2.2/24 dev eth0
          ip -n $0-$1 link set eth0 up
        }
        connect inside 198.51.100
        connect outside 192.0.2
        ip -n $0-inside route add default via 198.51.100.1
        ip netns exec $0-router sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
        ip netns exec $0-router nft -f - <<RULES
        table ip router {
          chain translate { type nat hook postrouting priority 100; oifname outside masquerade random; }
          chain forward {
            type filter hook forward priority 0; policy drop;
            iifname inside udp dport 9001-9003 accept
            ct state established accept
          }
        }
        RULES
        """;

    private final String name = "balsa-" + UUID.randomUUID();

    static boolean isPossible() {
        return Program.of("sh", "-c", "unshare -n sh -c 'ip link && nft list ruleset && conntrack -F'")
                        .started()
                        .awaitExit()
                == 0;
    }

    void build() {
        run(BUILD);
    }

    void flushConnections() {
        run("ip netns exec $0-router conntrack -F");
    }

    /** Starts a program in the namespace "inside" or "outside". */
    Program start(String space, Class<?> main, List<String> arguments) {
        List<String> java = JavaCommand.of(main.getName(), TestNodes.flags("-Xmx512m"), arguments);
        return Program.of("ip", "netns", "exec", name + "-" + space, java)
                .piped()
                .started();
    }

    private void run(String script) {
        Program.of("sh", "-ec", script, name).run(0);
    }

    @Override
    public void close() {
        run("for space in inside router outside; do ip netns del $0-$space; done");
    }
}
