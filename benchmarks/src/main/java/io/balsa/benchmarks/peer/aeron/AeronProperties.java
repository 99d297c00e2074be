package io.balsa.benchmarks.peer.aeron;

import java.util.regex.Pattern;

/** Aeron's own properties, from which its contexts take what nobody sets. */
final class AeronProperties {
    /** The properties that name a file or an address, which could be a real cluster's. */
    private static final Pattern PLACE =
            Pattern.compile(".*\\.(dir|filename|members|endpoints?|channel|interface|neighbor)");

    private AeronProperties() {}

    /** Sets some. {@code settings}: {@code name=value} with spaces between; may be empty. */
    static void set(String settings) {
        for (String setting :
                settings.isBlank() ? new String[0] : settings.strip().split("\\s+")) {
            String[] parts = setting.split("=", 2);
            if (parts.length < 2 || !parts[0].startsWith("aeron.")) {
                throw new IllegalArgumentException("aeron takes settings such as"
                        + " aeron.cluster.leader.heartbeat.timeout=500ms, not \"" + setting + "\"");
            }
            if (PLACE.matcher(parts[0]).matches()) {
                throw new IllegalArgumentException(
                        "a benchmark has its own directories and addresses; leave out " + parts[0]);
            }
            System.setProperty(parts[0], parts[1]);
        }
    }
}
