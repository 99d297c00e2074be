package io.balsa.cli.command;

import io.balsa.cli.client.ClientTls;
import io.balsa.config.BalsaConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.security.Credentials;
import io.balsa.spi.ClientTransport;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The TLS options of every command that talks to a node. Without them, a command uses {@code balsa.security} of the node's file. */
final class TlsOptions {
    @Option(
            names = "--cert",
            paramLabel = "FILE",
            description = "Client certificate for TLS, in PEM (default: the node's own, from its configuration).")
    private @Nullable Path certificate;

    @Option(names = "--key", paramLabel = "FILE", description = "Its private key, unless that is in the same file.")
    private @Nullable Path key;

    @Option(names = "--key-store", paramLabel = "FILE", description = "Certificate and key in PKCS#12.")
    private @Nullable Path keyStore;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "File with the password of an encrypted key or of the key store.")
    private @Nullable Path passwordFile;

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description = "Authorities to trust (default: those of the node's configuration).")
    private @Nullable Path authorities;

    /** For a use of a command that calls no node. */
    static void warnOfNoEffect(CommandSpec command, String when) {
        Given.warnOfNoEffect(command, when, "--cert", "--key", "--key-store", "--password-file", "--cacert");
    }

    /** For the Redis port. */
    ClientTls forSockets(BalsaConfig node) {
        return new ClientTls(load(security(node)), node.cluster().name());
    }

    /** For the Raft port. */
    Supplier<ClientTransport> transport(BalsaConfig node) {
        SecurityConfig security = security(node);
        load(security);
        AeronConfig defaults = withReceiveWindowOf(node);
        AeronConfig config =
                new AeronConfig(defaults.driver(), defaults.udp(), defaults.links(), defaults.handshakes(), security);
        return () -> AeronClientTransport.openForOperator(config);
    }

    /** The defaults, with the window of the file if that is larger: it limits a backup over a distance. */
    static AeronConfig withReceiveWindowOf(BalsaConfig node) {
        AeronConfig.UdpConfig usual = AeronConfig.defaults().udp();
        AeronConfig.UdpConfig wanted = node.section(AeronConfig.class).udp();
        return AeronConfig.of("balsa.transport.udp { receive-window = "
                + Math.max(usual.receiveWindow(), wanted.receiveWindow()) + ", receive-buffer = "
                + Math.max(usual.receiveBuffer(), wanted.receiveBuffer()) + " }");
    }

    private Credentials.View load(SecurityConfig security) {
        try {
            return Credentials.load(security);
        } catch (IllegalArgumentException e) {
            throw new UserError(
                    e.getMessage() + (hasOwnKey() ? "" : "\nTo use a client's certificate, give --cert and --key."), e);
        }
    }

    boolean isOn(BalsaConfig node) {
        return security(node).mode() != Mode.OFF;
    }

    boolean isGiven() {
        return hasOwnKey() || key != null || passwordFile != null || authorities != null;
    }

    private boolean hasOwnKey() {
        return certificate != null || keyStore != null;
    }

    /** The file's settings under the options. Options turn TLS on even if the file has it off. */
    private SecurityConfig security(BalsaConfig node) {
        SecurityConfig file = node.section(SecurityConfig.class);
        if (keyStore != null && (certificate != null || key != null)) {
            throw new UserError("give either --key-store or --cert and --key");
        }
        if (key != null && certificate == null) {
            throw new UserError("--key needs --cert");
        }
        boolean isOwn = hasOwnKey();
        Mode mode = file.mode() == Mode.OFF && (isOwn || authorities != null) ? Mode.REQUIRE : file.mode();
        if (mode != Mode.OFF && !isOwn && file.certificate() == null && file.keyStore() == null) {
            throw new UserError("the configuration names no certificate; give --cert and --key, or --key-store");
        }
        if (mode != Mode.OFF && authorities == null && file.authorities() == null) {
            throw new UserError("the configuration names no authorities; give --cacert");
        }
        boolean isFilesPassword = !isOwn && passwordFile == null;
        return new SecurityConfig(
                mode,
                true,
                isOwn ? certificate : file.certificate(),
                isOwn ? key : file.key(),
                isOwn ? keyStore : file.keyStore(),
                passwordFile == null ? file.password() : "",
                isFilesPassword ? file.passwordFile() : passwordFile,
                authorities == null ? file.authorities() : authorities,
                file.denied(),
                file.feedReaders(),
                file.reloadEveryNs(),
                null);
    }
}
