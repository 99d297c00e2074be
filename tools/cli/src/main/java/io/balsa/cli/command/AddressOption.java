package io.balsa.cli.command;

import com.typesafe.config.ConfigUtil;
import io.balsa.api.Member;
import io.balsa.cli.survey.Inquiry;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.cli.survey.RaftPorts;
import io.balsa.config.Address;
import io.balsa.config.BalsaConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import picocli.CommandLine.Option;

/** {@code --address}: finds a running cluster without a configuration file, or at other addresses than the file has. */
final class AddressOption {
    static final String SILENCE_ADVICE =
            "Check that the nodes are running, and that UDP gets through in both directions.";

    @Option(
            names = "--address",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "The Raft port of one or more nodes, in place of --config or of the members in its file.")
    private List<String> addresses = new ArrayList<>();

    boolean isGiven() {
        return !addresses.isEmpty();
    }

    void defaultTo(String address) {
        addresses = isGiven() ? addresses : List.of(address);
    }

    /**
     * The configurations in the files, with the given addresses as their members. Without files there is one, which has no real name until
     * it has passed {@link #named}.
     */
    List<BalsaConfig> load(List<Path> files) {
        return applyTo(files.stream().map(NodeFile::load).toList());
    }

    /** As {@link #load}, for files that are read already. */
    List<BalsaConfig> applyTo(List<BalsaConfig> files) {
        if (!isGiven() && files.isEmpty()) {
            throw new UserError("give --config FILE or --address HOST:PORT");
        }
        if (files.isEmpty()) {
            return List.of(
                    withAddresses(BalsaConfig.parse("balsa.cluster.name = unknown\n" + overrides(), "--address")));
        }
        return files.stream()
                .map(config -> isGiven() ? withAddresses(config) : config)
                .toList();
    }

    /** Resolves first, because the file may derive its certificate and its directory from the id that is replaced. */
    private BalsaConfig withAddresses(BalsaConfig config) {
        boolean hasRedis = config.reader("balsa.server").isPresent();
        return config.resolved().with(overrides() + (hasRedis ? "balsa.server.port = 0" : ""));
    }

    /** The ids are made up: a client learns the real ones from the nodes. */
    private String overrides() {
        StringJoiner members = new StringJoiner(", ", "balsa.cluster.members = [", "]\n");
        int id = 1;
        for (String address :
                addresses.stream().map(AddressOption::checked).distinct().toList()) {
            members.add("{ id = " + id++ + ", address = " + ConfigUtil.quoteString(address) + " }");
        }
        return members + "balsa.node { id = 1, address = \"\" }\n";
    }

    private static String checked(String address) {
        try {
            return Address.parse(address).toString();
        } catch (IllegalArgumentException e) {
            throw new UserError("--address: " + e.getMessage(), e);
        }
    }

    static List<String> addressesOf(List<BalsaConfig> configs) {
        return configs.stream()
                .flatMap(config -> config.cluster().initialMembers().all().stream())
                .map(Member::address)
                .distinct()
                .toList();
    }

    /** What one of the nodes at the addresses says of itself. @throws ClusterConnection.Failure if none answers */
    static NodeInfo identify(RaftPorts ports, List<String> addresses) throws ClusterConnection.Failure {
        List<Inquiry> inquiries = ports.identify(addresses);
        List<NodeInfo> answers =
                inquiries.stream().map(Inquiry::info).filter(Objects::nonNull).toList();
        if (answers.isEmpty()) {
            StringBuilder text = new StringBuilder("no node answers on its Raft port\n");
            for (int i = 0; i < addresses.size(); i++) {
                String refusal = inquiries.get(i).refusal();
                text.append("  %s: %s\n".formatted(addresses.get(i), refusal.isEmpty() ? "no answer" : refusal));
            }
            throw new ClusterConnection.Failure(text + SILENCE_ADVICE);
        }
        List<String> clusters = answers.stream()
                .map(info -> info.text("cluster_name"))
                .distinct()
                .toList();
        if (clusters.size() > 1) {
            throw new UserError("the addresses belong to the clusters " + String.join(" and ", clusters)
                    + "; give those of one cluster");
        }
        return answers.getFirst();
    }

    /** The configuration with the cluster and the group of that node. */
    static BalsaConfig named(BalsaConfig config, NodeInfo node) {
        return config.with("balsa.cluster { name = " + ConfigUtil.quoteString(node.text("cluster_name"))
                + ", group-id = " + node.number("group_id") + " }");
    }
}
