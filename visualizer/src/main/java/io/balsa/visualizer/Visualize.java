package io.balsa.visualizer;

import io.balsa.config.HomePaths;
import io.balsa.config.Spelling;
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
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** {@code balsa visualize}. */
public final class Visualize {
    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int WRONG_USAGE = 2;
    private static final int MOST_PORT = 65_535;
    private static final List<String> NAMES = List.of("--port", "--address", "--plan", "--scenario", "--help");

    private static final String USAGE = """
        usage: balsa visualize [--port N] [--address HOST] [--plan 'PLAN' | --scenario FILE | DIRECTORY...]

        Serves a page on which a cluster is seen at work: the engine itself, on a simulated network, clock and disk. Open the
        address that is printed in a browser. Ctrl-C ends it.

          --port N         where to listen (default 8160; 0: any that is free)
          --address HOST   the address to listen on (default 127.0.0.1). Whoever reaches it can use the page
          --plan PLAN      prints the address of a run that 'balsa simulate' printed
          --scenario FILE  the same for a scenario
          DIRECTORY...     the data of nodes of one cluster that do not run: shows what happened to them

        Exit codes: 0 ended, 1 cannot listen there, 2 what was given is wrong.\
        """;

    private int port = VisualizerLink.DEFAULT_PORT;
    private String address = VisualizerLink.DEFAULT_ADDRESS;
    private String run = "";
    private final List<Path> journals = new ArrayList<>();

    private Visualize() {}

    /** Ends the process with the exit code. */
    public static void main(String[] arguments) throws InterruptedException {
        System.setProperty("java.util.logging.config.class", Silence.class.getName());
        System.exit(run(System.out, System.err, arguments));
    }

    /** Runs the command. @return the exit code */
    public static int run(PrintStream out, PrintStream err, String... arguments) throws InterruptedException {
        List<String> given = Arrays.asList(arguments);
        if (given.contains("--help") || given.contains("-h")) {
            out.println(USAGE);
            return OK;
        }
        try {
            Visualize command = new Visualize();
            command.read(given);
            if (!command.journals.isEmpty()) {
                err.println("reading the journals; long ones take some seconds");
            }
            command.serve(out);
            return OK;
        } catch (IllegalArgumentException wrong) {
            err.println("balsa: " + wrong.getMessage());
            return WRONG_USAGE;
        } catch (IOException failure) {
            err.println("balsa: " + failure.getMessage());
            return FAILED;
        }
    }

    private void read(List<String> given) {
        Iterator<String> words = given.iterator();
        while (words.hasNext()) {
            String word = words.next();
            if (!word.startsWith("--")) {
                journals.add(HomePaths.expand(word));
            } else if (!NAMES.contains(word)) {
                throw new IllegalArgumentException(
                        "there is no option '" + word + "'; " + Spelling.advice(word, NAMES));
            } else if (!words.hasNext()) {
                throw new IllegalArgumentException(word + " needs a value");
            } else {
                read(word, words.next());
            }
        }
        if (!journals.isEmpty() && !run.isEmpty()) {
            throw new IllegalArgumentException("show either journals or a run");
        }
    }

    private void read(String name, String value) {
        switch (name) {
            case "--port" -> port = portOf(value);
            case "--address" -> address = value;
            case "--plan" -> run = value.strip().replaceFirst("^plan: ", "");
            default -> run = contentOf(HomePaths.expand(value));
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
            return Files.readString(file);
        } catch (IOException failure) {
            throw new IllegalArgumentException("--scenario: cannot read " + file, failure);
        }
    }

    private void serve(PrintStream out) throws IOException, InterruptedException {
        String film = journals.isEmpty() ? "" : filmOfJournals();
        try (Site site = open(film)) {
            out.println("open " + VisualizerLink.of(address, site.port(), run));
            new CountDownLatch(1).await();
        }
    }

    private String filmOfJournals() {
        try {
            run = "journals";
            return JournalFilm.of(journals);
        } catch (JournalException refusal) {
            throw new IllegalArgumentException(refusal.getMessage(), refusal);
        }
    }

    private Site open(String film) throws IOException {
        InetSocketAddress place = new InetSocketAddress(address, port);
        if (place.isUnresolved()) {
            throw new IllegalArgumentException("--address: nobody knows where '" + address + "' is");
        }
        try {
            return Site.open(place, film);
        } catch (IOException failure) {
            throw new IOException(
                    "cannot listen on " + address + ":" + port + " (" + failure.getMessage()
                            + "); --port 0 takes any that is" + " free",
                    failure);
        }
    }
}
