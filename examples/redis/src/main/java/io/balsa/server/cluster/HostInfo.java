package io.balsa.server.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What the metrics of a host say of its replicas. Asking wakes no group. */
public record HostInfo(int replicas, int leaders, int asleep, int leaderless, int stopped, int peersDown) {
    private static final int TIMEOUT_MS = 2000;
    private static final Pattern LINE = Pattern.compile("(?m)^balsa_host_(\\w+)(?:\\{.*})? (\\S+)$");

    /** Null when no host answers in time. */
    static @Nullable HostInfo ask(URI metrics) {
        try {
            URLConnection connection = metrics.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(TIMEOUT_MS);
            connection.setReadTimeout(TIMEOUT_MS);
            try (InputStream page = connection.getInputStream()) {
                return parse(new String(page.readAllBytes(), UTF_8));
            }
        } catch (IOException e) {
            return null;
        }
    }

    private static HostInfo parse(String page) throws IOException {
        Map<String, Integer> values = new TreeMap<>();
        for (Matcher line = LINE.matcher(page); line.find(); ) {
            values.put(line.group(1), (int) Double.parseDouble(line.group(2)));
        }
        return new HostInfo(
                valueOf("replicas", values),
                valueOf("leaders", values),
                valueOf("asleep", values),
                valueOf("leaderless", values),
                valueOf("stopped", values),
                valueOf("peers_down", values));
    }

    private static int valueOf(String name, Map<String, Integer> values) throws IOException {
        Integer value = values.get(name);
        if (value == null) {
            throw new IOException("the metrics have no balsa_host_" + name);
        }
        return value;
    }
}
