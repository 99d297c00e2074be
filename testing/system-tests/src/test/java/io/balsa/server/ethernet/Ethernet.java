package io.balsa.server.ethernet;

import io.balsa.harness.Program;
import java.util.List;
import java.util.UUID;

/** Machines, by default four, each a network namespace with a veth device of MTU 1500, on a bridge in a further one. Needs root, {@code ip}, {@code nft}, {@code ethtool} and {@code tcpdump}. */
public final class Ethernet implements AutoCloseable {
    public static final int CLIENT = 4;

    private static final String BUILD = """
        ip netns add $0-switch
        ip -n $0-switch link add bridge type bridge
        ip -n $0-switch link set bridge up
        for id in $(seq $1); do
          ip netns add $0-$id
          ip -n $0-switch link add port$id mtu 1500 type veth peer name eth0 mtu 1500 netns $0-$id
          ip -n $0-switch link set port$id master bridge up
          ip -n $0-$id addr add 192.0.2.$id/24 dev eth0
          ip -n $0-$id link set eth0 up
          ip -n $0-$id link set lo up
        done
        """;

    private static final String SECOND_NETWORK = """
        for id in $(seq $1); do
          ip -n $0-switch link add second$id type veth peer name eth1 netns $0-$id
          ip -n $0-switch link set second$id up
          ip -n $0-$id addr add 198.51.100.$id/24 dev eth1
          ip -n $0-$id link set eth1 up
          ip -n $0-$id route add default via 198.51.100.254
        done
        """;

    private final String name = "balsa-" + UUID.randomUUID();
    private final int machines;

    public Ethernet() {
        this(4);
    }

    Ethernet(int machines) {
        this.machines = machines;
    }

    public static boolean isPossible() {
        String probe = "ip link add type bridge && nft list ruleset && ethtool --version && tcpdump --version";
        return Program.of("sh", "-c", "unshare -n sh -c '" + probe + "'")
                        .started()
                        .awaitExit()
                == 0;
    }

    public void build() {
        run(BUILD);
    }

    /** Gives each machine a second interface with the default route, over which it reaches no other. */
    public void addSecondNetwork() {
        run(SECOND_NETWORK);
    }

    /** @return the script's output */
    public String on(int machine, String script) {
        return program(machine, List.of("sh", "-ec", script)).run(0);
    }

    /** Applies a rule of nftables to the packets that a machine receives. */
    public void filter(int machine, String rule) {
        on(machine, "nft 'table ip firewall { chain input { type filter hook input priority 0; " + rule + "; }; }'");
    }

    /** With them off, the sender's kernel splits each run before it reaches the device, and the receiver's joins nothing. */
    void deviceOffloads(boolean areOn) {
        onEachMachine("ethtool -K eth0 gso %1$s tx-udp-segmentation %1$s gro %1$s".formatted(areOn ? "on" : "off"));
    }

    public void onEachMachine(String command) {
        run("for id in $(seq $1); do ip netns exec $0-$id sh -ec '" + command + "'; done");
    }

    /** @param machine from 1, or "switch" */
    public Program program(Object machine, List<String> command) {
        return Program.of("ip", "netns", "exec", name + "-" + machine, command);
    }

    private void run(String script) {
        Program.of("sh", "-ec", script, name, machines).run(0);
    }

    @Override
    public void close() {
        run("for space in $(seq $1) switch; do ip netns del $0-$space; done");
    }
}
