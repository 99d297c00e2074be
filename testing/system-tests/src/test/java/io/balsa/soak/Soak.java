package io.balsa.soak;

import io.balsa.server.ethernet.Ethernet;
import io.balsa.soak.Deployment.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * The soak test. A restart frees what a process has leaked, so only the first third of a run has releases. After that one member, the clients
 * and the backup keep running through all other faults, and their use of each {@link Resource} must level off.
 */
@CommandLine.Command(name = ".ci/soak")
final class Soak implements Callable<Integer> {
    private static final int SAMPLES = 240;
    private static final long MIN_SAMPLE_MS = 5000;
    private static final Duration CALM = Duration.ofSeconds(8);

    @CommandLine.Parameters(index = "0", paramLabel = "DURATION", description = "Such as 10m or 1h.")
    private Duration duration = Duration.ZERO;

    @CommandLine.Parameters(index = "1", hidden = true)
    private Path work = Path.of("");

    @CommandLine.Option(names = "--seed", description = "Of the faults (default: a random one).")
    private long seed = new SplittableRandom().nextInt(1_000_000);

    @CommandLine.Option(names = "--plant", description = "A bug that the run must find: ${COMPLETION-CANDIDATES}.")
    private Plant plant = Plant.NONE;

    private final Map<Faults.Kind, Integer> injected = new EnumMap<>(Faults.Kind.class);
    private final List<Faults.Kind> deck = new ArrayList<>();
    private final Random random = new Random();
    private int longestRecoveryS;

    public static void main(String[] args) {
        System.exit(new CommandLine(new Soak())
                .registerConverter(Duration.class, Soak::duration)
                .execute(args));
    }

    private static Duration duration(String text) {
        if (!text.matches("\\d{1,6}[smh]")) {
            throw new CommandLine.TypeConversionException("write a number and s, m or h, such as 10m, not " + text);
        }
        return Duration.parse("PT" + text);
    }

    @Override
    public Integer call() {
        if (!Ethernet.isPossible()) {
            System.err.println("soak: needs Linux, root, ip, nft, ethtool and tcpdump");
            return 2;
        }
        log("starting with --seed " + seed + " in " + work);
        random.setSeed(seed);
        String sampling =
                "-D" + Sampler.INTERVAL_PROPERTY + "=" + Math.max(MIN_SAMPLE_MS, duration.toMillis() / SAMPLES);
        Duration validity = Collections.max(List.of(duration.dividedBy(4), Waits.LIMIT.multipliedBy(5)));
        Deployment deployment = null;
        try {
            deployment = new Deployment(work, List.of(sampling, plant.jvmFlag()), validity);
            run(deployment);
            System.out.println("soak: ok");
            return 0;
        } catch (Exception | AssertionError failure) {
            report(failure, deployment);
            return 1;
        }
    }

    private void run(Deployment deployment) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        Faults faults = new Faults(deployment, random, Soak::log);
        List<Faults.Kind> all = List.of(Faults.Kind.values());
        List<Faults.Kind> early = all.stream().filter(Faults.Kind::hidesLeaks).toList();
        deck.addAll(early);
        while (!injected.keySet().containsAll(early) || Waits.since(startNs).compareTo(duration.dividedBy(3)) < 0) {
            round(deployment, faults, all);
        }
        Member spared = faults.spareOne();
        log(spared + " on " + spared.machine + ", the clients and the backup now run to the end");
        List<Machine> lasting = List.of(spared.machine, deployment.clientMachine, deployment.backupMachine);
        List<Machine> machines = Stream.concat(
                        lasting.stream(), deployment.members.stream().map(member -> member.machine))
                .distinct()
                .toList();
        machines.forEach(Machine::skipSamples);
        deck.removeIf(Faults.Kind::hidesLeaks);
        while (!injected.keySet().containsAll(all)
                || Waits.since(startNs).compareTo(duration) < 0
                || machines.stream().anyMatch(each -> each.samples(Resource.HEAP).length < Resource.MIN_SAMPLES)) {
            round(
                    deployment,
                    faults,
                    all.stream().filter(kind -> !kind.hidesLeaks()).toList());
        }
        List<String> leaks = findLeaks(machines, lasting);
        System.out.println("faults: " + injected + "; longest recovery: " + longestRecoveryS + " s");
        System.out.println(deployment.clients.ask("totals"));
        log("restoring the backup");
        deployment.stopAndCheckBackup();
        if (!leaks.isEmpty()) {
            throw new AssertionError("these do not level off: " + String.join("; ", leaks));
        }
    }

    /** Faults are drawn from a shuffled deck, so that even a short run has each. */
    private void round(Deployment deployment, Faults faults, List<Faults.Kind> kinds)
            throws IOException, InterruptedException {
        if (deck.isEmpty()) {
            deck.addAll(kinds);
            Collections.shuffle(deck, random);
        }
        Faults.Kind kind = deployment.certificates.areDue() ? Faults.Kind.RENEWAL : deck.removeLast();
        faults.inject(kind);
        injected.merge(kind, 1, Integer::sum);
        int recoveryS = deployment.awaitServed();
        longestRecoveryS = Math.max(longestRecoveryS, recoveryS);
        deployment.checkState();
        log("  ok: all clients served %d s after its end, term %s"
                .formatted(recoveryS, deployment.members.getFirst().process().ask("term")));
        Waits.pause(CALM);
    }

    /** Also prints the table of resources. @param lasting the machines whose process was not restarted */
    private static List<String> findLeaks(List<Machine> machines, List<Machine> lasting) {
        List<String> leaks = new ArrayList<>();
        System.out.printf("%-32s%s%n", "", "the median of each quarter of the samples");
        for (Machine machine : machines) {
            for (Resource resource : Resource.values()) {
                if (lasting.contains(machine) || resource.outlastsProcess()) {
                    long[] samples = machine.samples(resource);
                    boolean levelsOff = resource.levelsOff(samples);
                    System.out.printf("%-12s%-20s", machine, resource.title);
                    Arrays.stream(Resource.medians(samples)).forEach(median -> System.out.printf("%10d", median));
                    System.out.println(levelsOff ? "  ok" : "  GROWS");
                    if (!levelsOff) {
                        leaks.add(machine + " " + resource);
                    }
                }
            }
        }
        return leaks;
    }

    /** A timeout often follows from the end of another process, so that is reported too. */
    private void report(Throwable failure, @Nullable Deployment deployment) {
        failure.printStackTrace(System.out);
        try {
            Optional.ofNullable(deployment).ifPresent(Deployment::checkHealth);
        } catch (AssertionError unhealthy) {
            System.out.println(unhealthy.getMessage());
        }
        System.out.println("soak: FAILED with --seed " + seed + "; the logs, samples and data are in " + work);
    }

    private static void log(String text) {
        System.out.printf("%tT %s%n", LocalTime.now(ZoneId.systemDefault()), text);
    }
}
