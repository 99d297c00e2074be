package io.balsa.cli.survey;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.BalsaConfig;
import io.balsa.config.Setting;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * What the tools need of {@code balsa.server}. They read it by key, so that they also work without the Redis module.
 *
 * @param port 0 if it is not known
 * @param isSet whether the file sets any of that section's keys, which that of an embedded node or a host does not
 */
public record RedisSettings(String address, int port, int maxConnections, boolean isSet) {
    private static final String SECTION = "balsa.server.";

    public static RedisSettings of(BalsaConfig config) {
        List<Setting> settings = config.settings().stream()
                .filter(setting -> setting.key().startsWith(SECTION))
                .toList();
        if (settings.isEmpty()) {
            return new RedisSettings("127.0.0.1", 0, 0, false);
        }
        Config values = ConfigFactory.empty();
        for (Setting setting : settings) {
            if (setting.key().matches(".*\\.(address|port|max-connections)")) {
                values = values.withFallback(ConfigFactory.parseString(setting.key() + " = " + setting.value()));
            }
        }
        return new RedisSettings(
                values.getString(SECTION + "address"),
                values.getInt(SECTION + "port"),
                values.getInt(SECTION + "max-connections"),
                settings.stream().anyMatch(setting -> !setting.isDefault()));
    }

    /** Where the server is reached from its own machine. */
    public InetSocketAddress local() {
        InetSocketAddress bound = new InetSocketAddress(address, port);
        boolean isAny = bound.getAddress() != null && bound.getAddress().isAnyLocalAddress();
        return isAny ? new InetSocketAddress(InetAddress.getLoopbackAddress(), port) : bound;
    }
}
