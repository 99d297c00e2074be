package io.balsa.cli.survey;

import io.balsa.internal.host.HostReport;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The state of TLS on one member that answered. With the mode {@code off} everything is plain text, and the lists are empty.
 *
 * @param mode {@code off}, {@code prefer} or {@code require}
 * @param certificateExpiry in ISO 8601; empty with {@code off}
 * @param authorities number of trusted certificates; 0 with {@code off}
 * @param plainTextMembers ids of the members with which it exchanges plain text
 * @param plainTextClients addresses of the clients that use plain text on its Raft port
 * @param plainTextRedisClients number of connections in plain text on its Redis port
 * @param reloadFailure why its changed settings or files are not in force; empty if they are
 */
public record TlsReport(
        int id,
        String mode,
        String certificateExpiry,
        long authorities,
        List<Integer> plainTextMembers,
        List<String> plainTextClients,
        long plainTextRedisClients,
        String reloadFailure) {
    static TlsReport of(NodeInfo info) {
        String mode = info.text("tls_mode").isEmpty() ? "off" : info.text("tls_mode");
        return new TlsReport(
                (int) info.number("node_id"),
                mode,
                info.text("tls_certificate_expiry"),
                info.number("tls_authorities"),
                list(info, "plain_text_members").map(Integer::valueOf).toList(),
                list(info, "raft_plain_text_clients").toList(),
                mode.equals("off") ? 0 : info.number("redis_plain_text_clients"),
                info.text("tls_reload_failure"));
    }

    /** A host names only the first of many clients. */
    public static TlsReport of(HostReport host) {
        HostReport.Tls tls = host.tls();
        NodeInfo info = new NodeInfo(host.values());
        return new TlsReport(
                host.id(),
                tls.mode(),
                info.text("tls_certificate_expiry"),
                info.number("tls_authorities"),
                tls.plainTextHosts(),
                tls.plainTextClients().names(),
                0,
                info.text("tls_reload_failure"));
    }

    private static Stream<String> list(NodeInfo info, String field) {
        return Stream.of(info.text(field).split(",")).filter(element -> !element.isEmpty());
    }

    /** Whether there is anything to show. */
    public boolean usesTls() {
        return !mode.equals("off") || !reloadFailure.isEmpty();
    }

    /** Who speaks plain text with this member, in words. */
    public String plainText() {
        if (mode.equals("off")) {
            return "everyone";
        }
        List<String> who = new ArrayList<>();
        plainTextMembers.forEach(member -> who.add("member " + member));
        plainTextClients.forEach(client -> who.add("client " + client));
        if (plainTextRedisClients > 0) {
            who.add(plainTextRedisClients + (plainTextRedisClients == 1 ? " Redis client" : " Redis clients"));
        }
        return who.isEmpty() ? "none" : String.join(", ", who);
    }
}
