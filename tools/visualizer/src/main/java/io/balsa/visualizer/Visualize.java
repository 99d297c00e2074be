package io.balsa.visualizer;

import io.balsa.config.HomePaths;
import io.balsa.config.SavedText;
import io.balsa.simulator.cli.Arguments;
import io.balsa.simulator.cli.Silence;
import io.balsa.simulator.cli.VisualizerLink;
import io.balsa.spi.JournalException;
import io.balsa.visualizer.recording.JournalFilm;
import io.balsa.visualizer.web.Site;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa visualize}. */
@Command(
        name = "visualize",
        sortOptions = false,
        synopsisHeading = "usage: ",
        customSynopsis = "balsa visualize [--port N] [--address HOST] [--plan 'PLAN' | --scenario FILE | DIRECTORY...]",
        description = {
            "",
            "Serves a page that shows a cluster at work: the engine itself, on a simulated network, clock and disk."
                    + " Open the",
            "address that is printed in a browser. Ctrl-C ends it.",
            ""
        },
        footer = {"", "Exit codes: 0 ended, 1 cannot listen there, 2 what was given is wrong."})
public final class Visualize {
    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int WRONG_USAGE = 2;
    private static final int MOST_PORT = 65_535;

    @Option(names = "--port", paramLabel = "N", description = "where to listen (default 8160; 0: any that is free)")
    private String port = String.valueOf(VisualizerLink.DEFAULT_PORT);

    @Option(
            names = "--address",
            paramLabel = "HOST",
            description = "the address to listen on (default 127.0.0.1). Anyone who can reach it can play simulations;"
                    + " journals need the printed link")
    private String address = VisualizerLink.DEFAULT_ADDRESS;

    @Parameters(
            paramLabel = "DIRECTORY",
            description = "the data of stopped nodes of one cluster: shows what happened to them")
    private List<String> directories = new ArrayList<>();

    private String plan = "";
    private @Nullable String scenario;

    private Visualize() {}

    /** Of --plan and --scenario the last one counts. Both state their order: reflection lists methods in any. */
    @Option(
            names = "--plan",
            order = 1,
            paramLabel = "PLAN",
            description = "prints the address of a run that 'balsa simulate' printed")
    void plan(String text) {
        plan = text.strip().replaceFirst("^plan: ", "");
        scenario = null;
    }

    @Option(names = "--scenario", order = 2, paramLabel = "FILE", description = "the same for a scenario")
    void scenario(String file) {
        scenario = file;
    }

    /** Ends the process with the exit code. */
    public static void main(String[] arguments) throws InterruptedException {
        System.setProperty("java.util.logging.config.class", Silence.class.getName());
        System.exit(run(System.out, System.err, arguments));
    }

    /** Runs the command. @return the exit code */
    public static int run(PrintStream out, PrintStream err, String... arguments) throws InterruptedException {
        try {
            Visualize command = new Visualize();
            if (Arguments.parse(command, out, arguments)) {
                command.serve(out, err);
            }
            return OK;
        } catch (IllegalArgumentException wrong) {
            err.println("balsa: " + wrong.getMessage());
            return WRONG_USAGE;
        } catch (IOException failure) {
            err.println("balsa: " + failure.getMessage());
            return FAILED;
        }
    }

    private static int portOf(String value) {
        try {
            int port = Integer.parseInt(value);
            if (port >= 0 && port <= MOST_PORT) {
                return port;
            }
        } catch (NumberFormatException e) {
            // Told below.
        }
        throw new IllegalArgumentException("--port needs a number from 0 to " + MOST_PORT + ", not '" + value + "'");
    }

    private static String contentOf(Path file) {
        try {
            return SavedText.decode(Files.readAllBytes(file));
        } catch (IOException failure) {
            throw new IllegalArgumentException("--scenario: cannot read " + file, failure);
        } catch (IllegalArgumentException failure) {
            throw new IllegalArgumentException("--scenario: " + file + " " + failure.getMessage(), failure);
        }
    }

    private void serve(PrintStream out, PrintStream err) throws IOException, InterruptedException {
        int portNumber = portOf(port);
        String run = scenario == null ? plan : contentOf(HomePaths.expand(scenario));
        String film = "";
        if (!directories.isEmpty()) {
            if (!run.isEmpty()) {
                throw new IllegalArgumentException("show either journals or a run");
            }
            err.println("reading the journals; long ones take some seconds");
            film = filmOfJournals();
        }
        try (Site site = open(portNumber, film)) {
            out.println("open " + VisualizerLink.of(address, site.port(), film.isEmpty() ? run : site.journalsRun()));
            new CountDownLatch(1).await();
        }
    }

    private String filmOfJournals() {
        try {
            return JournalFilm.of(directories.stream().map(HomePaths::expand).toList());
        } catch (JournalException refusal) {
            throw new IllegalArgumentException(refusal.getMessage(), refusal);
        }
    }

    private Site open(int portNumber, String film) throws IOException {
        InetSocketAddress place = new InetSocketAddress(address, portNumber);
        if (place.isUnresolved()) {
            throw new IllegalArgumentException("--address: cannot resolve '" + address + "'");
        }
        try {
            return Site.open(place, film);
        } catch (IOException failure) {
            throw new IOException(
                    "cannot listen on " + address + ":" + portNumber + " (" + failure.getMessage()
                            + "); --port 0 takes any that is free",
                    failure);
        }
    }
}
