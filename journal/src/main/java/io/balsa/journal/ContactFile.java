package io.balsa.journal;

import com.typesafe.config.ConfigUtil;
import io.balsa.api.Member;
import io.balsa.config.BalsaConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.internal.security.PrivateFiles;
import io.balsa.spi.CarrierSafeLogger;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How to call the member that runs on a data directory, for a command that is given only that directory. Each start writes it anew. It holds
 * no secret, and no member reads it, so it needs neither a sync nor a checksum.
 *
 * @param address of the member's Raft port
 * @param security its TLS mode and the paths of its files, in HOCON
 * @hidden Internal, not part of the API.
 */
public record ContactFile(String address, String security) {
    private static final System.Logger LOG = new CarrierSafeLogger(ContactFile.class.getName());
    private static final String NAME = "contact.properties";
    private static final String ADDRESS = "address";
    private static final List<String> SECURITY_KEYS =
            List.of("mode", "certificate", "key", "key-store", "password-file", "authorities");

    /** Null if the member has written none. */
    public static @Nullable ContactFile read(Path directory) throws IOException {
        Properties values = new Properties();
        if (Files.exists(directory.resolve(NAME))) {
            try (InputStream in = Files.newInputStream(directory.resolve(NAME))) {
                values.load(in);
            }
        }
        String security = SECURITY_KEYS.stream()
                .filter(values::containsKey)
                .map(key -> "balsa.security." + key + " = " + ConfigUtil.quoteString(values.getProperty(key)))
                .collect(Collectors.joining("\n"));
        return values.getProperty(ADDRESS) instanceof String address ? new ContactFile(address, security) : null;
    }

    /** The values of the file. */
    static Properties valuesOf(BalsaConfig config) {
        Properties values = new Properties();
        if (config.cluster().initialMembers().find(config.cluster().nodeId()) instanceof Member self) {
            values.setProperty(ADDRESS, self.address());
        }
        SecurityConfig tls = config.section(SecurityConfig.class);
        values.setProperty("mode", tls.mode().toString());
        put(values, "certificate", tls.certificate());
        put(values, "key", tls.key());
        put(values, "key-store", tls.keyStore());
        put(values, "password-file", tls.passwordFile());
        put(values, "authorities", tls.authorities());
        return values;
    }

    private static void put(Properties values, String key, @Nullable Path file) {
        if (file != null) {
            values.setProperty(key, file.toAbsolutePath().toString());
        }
    }

    /** A member also starts on a full disk, so a failure is only logged. */
    static void write(Path directory, Properties values) {
        try {
            ByteArrayOutputStream text = new ByteArrayOutputStream();
            values.store(text, "How balsa backup calls this member. Written at each start.");
            PrivateFiles.write(directory.resolve(NAME), text.toByteArray());
        } catch (IOException failure) {
            LOG.log(Level.INFO, "balsa backup may need --config, because " + NAME + " was not written: " + failure);
        }
    }
}
