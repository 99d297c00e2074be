package io.balsa.benchmarks.failover;

import io.balsa.benchmarks.engine.TemporaryCertificates;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.process.ProcessOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Option;

/** What {@code ./balsa bench failover} is told. Filled in by picocli, then only read. */
final class FailoverOptions extends ProcessOptions {
    @Option(
            names = "--kind",
            defaultValue = "kill",
            description = "What happens to the leader: kill (SIGKILL), close, stop (SIGSTOP), partition (it reaches no"
                    + " other node; root), stalled-disk (its file system is frozen; root) or transfer (it hands the"
                    + " lead to the next node; balsa) (default: kill).")
    private String kind = "";

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "Clients that share the rate, each with its own driver and links (balsa) (default: 1).")
    private int clients = 1;

    @Option(names = "--tls", description = "TLS on all links, with temporary certificates (balsa).")
    private boolean tls;

    @Override
    protected void describeDefaults(Map<String, String> texts) {
        super.describeDefaults(texts);
        texts.put("default-settings", "the peer's default timeouts");
        texts.put("meaning-warmup", "The time under load before measuring begins");
        texts.put("meaning-seconds", "The time under load before each fault");
        texts.put("meaning-times", "How often the leader changes");
    }

    @Override
    public void check() {
        super.check();
        if (fault() == Fault.TRANSFER && !peer().supportsTransfer()) {
            throw new IllegalArgumentException(peer().name() + " cannot transfer its leadership; use --kind close");
        }
        if (clients < 1 || clients > ratePerSec()) {
            throw new IllegalArgumentException("--clients is 1 to " + ratePerSec() + ", not " + clients
                    + ": --rate must give each client a command every second");
        }
        if (clients > 1 && !peer().supportsIndependentClients()) {
            throw new IllegalArgumentException(
                    "a failover of " + peer().name() + " is measured with one client only; leave out --clients");
        }
        if (tls && !peer().supportsTls()) {
            throw new IllegalArgumentException(peer().name() + " is measured in plain text only; leave out --tls");
        }
    }

    int clients() {
        return clients;
    }

    /** As {@link #spec}, and issues the certificates if there are to be any. */
    Spec prepare(Path directory) throws IOException {
        return spec(directory).withState(0, tls ? TemporaryCertificates.issue(directory, Spec.NODES) : "");
    }

    Fault fault() {
        return Fault.of(kind);
    }

    /** How long followers wait for word from a leader, as configured. */
    double electionTimeoutMs() {
        return peer().electionTimeout(spec(Path.of(""))).toNanos() / 1e6;
    }

    @Override
    protected String scene() {
        return String.format(
                Locale.ROOT,
                "%d commands/s from %s%s, the leader: %s; followers wait %.0f ms for word from it",
                ratePerSec(),
                clients == 1 ? "one client" : clients + " clients",
                tls ? ", TLS" : "",
                kind,
                electionTimeoutMs());
    }

    /** The times of who sets none, also where {@code bench load} has others. */
    @Override
    protected String untoldSettings() {
        return peer().usualSettings();
    }

    @Override
    protected int untoldSeconds() {
        return 1;
    }

    @Override
    protected long untoldRatePerSec() {
        return 1000;
    }

    @Override
    protected int untoldTimes() {
        return 20;
    }
}
