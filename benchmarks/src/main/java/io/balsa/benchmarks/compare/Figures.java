package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.command.Machine;
import io.balsa.benchmarks.command.Peers;
import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.load.Plateau;
import io.balsa.benchmarks.peer.Network;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** Makes the manual's tables and plots from the results that {@code compare --figures} saved in a directory. */
record Figures(Path directory) {
    private static final String SETUP = "setup.json";
    private static final String PLOT = "snapshot.svg";
    private static final String END = "<!-- end -->";
    private static final String NOT_MEASURED = "The published run did not measure this.\n";

    /** Saved with the results, which may be published on another day or machine. */
    record Setup(
            String machine,
            String processors,
            String version,
            String rivalVersion,
            int warmupS,
            int seconds,
            boolean isTiny,
            boolean isEthernet) {
        String text() {
            return """
                All tables on this page are of one build of Balsa %s, and of Aeron Cluster %s. %s

                Each measurement took %d s, unless its line says otherwise. With `--warmup %d`, a warm-up took at most %d s.
                """.formatted(version, rivalVersion, machine, seconds, warmupS, Plateau.MOST_WARMUPS * warmupS);
        }
    }

    void begin(int warmupS, int seconds, boolean isTiny, Network network) throws IOException {
        if (!Files.exists(directory.resolve(SETUP))) {
            ReportFiles.write(
                    directory.resolve(SETUP),
                    new Setup(
                            Machine.words(),
                            Machine.processors(),
                            Peers.of(Results.OURS).version(),
                            Peers.of(FigureRow.AERON).version(),
                            warmupS,
                            seconds,
                            isTiny,
                            network == Network.ETHERNET));
        }
    }

    /** Writes {@code figures.md} and the plots beside the results, and returns the tables. */
    String report() throws IOException {
        StringBuilder tables = new StringBuilder();
        for (FigureTable table : FigureTable.ALL) {
            String text = table.markdown(directory);
            if (!text.isEmpty()) {
                tables.append('\n').append(text);
            }
        }
        OverloadTable overload = OverloadTable.read(directory);
        if (!overload.sweeps().isEmpty()) {
            tables.append('\n').append(overload.markdown());
        }
        if (!ownLedger().runs().isEmpty()) {
            tables.append('\n').append(RestartTable.markdown(ownLedger()));
        }
        Files.writeString(directory.resolve("figures.md"), tables);
        plot(directory);
        return tables.toString();
    }

    /** Replaces every marked place. Those without results are emptied, so that the pages never mix two measurements. */
    void publish(Path checkout, PrintWriter out) throws IOException {
        Setup setup = setup();
        if (ownLedger().runs().isEmpty()) {
            throw new IllegalArgumentException("the plot needs a run of the row ledger; run --figures again");
        }
        Map<String, String> tables = new LinkedHashMap<>();
        tables.put("machine", setup.text());
        for (FigureTable table : FigureTable.ALL) {
            if (table.page().equals(FigureTable.PERFORMANCE)) {
                requireWarm(table);
                tables.put(table.name(), table.markdown(directory));
            }
        }
        OverloadTable.requireNoneLost(directory);
        tables.put(OverloadTable.NAME, OverloadTable.read(directory).markdown());
        tables.put(RestartTable.NAME, RestartTable.markdown(ownLedger()));
        Headline headline = new Headline(directory, setup);
        Map<Path, String> pages = new LinkedHashMap<>();
        Map<String, Map<String, String>> places = Map.of(
                FigureTable.PERFORMANCE,
                tables,
                Headline.PAGE,
                Map.of(Headline.RATIO, headline.ratio(), Headline.NAME, headline.markdown()));
        for (Map.Entry<String, Map<String, String>> page : new TreeMap<>(places).entrySet()) {
            Path file = checkout.resolve(page.getKey());
            pages.put(file, filled(file, page.getValue(), out));
        }
        for (Map.Entry<Path, String> page : pages.entrySet()) {
            out.println("wrote " + Files.writeString(page.getKey(), page.getValue()));
        }
        plot(checkout.resolve("docs"));
    }

    private void requireWarm(FigureTable table) throws IOException {
        if (table.read(directory).stream().anyMatch(runs -> runs.compiling() > 0)) {
            throw new IllegalArgumentException(
                    "a run of the table " + table.name() + " was still compiling; run --figures"
                            + " again to repeat it, or begin anew with a longer --warmup");
        }
    }

    private FigureRuns ownLedger() throws IOException {
        return FigureTable.LEDGER.read(directory).getFirst();
    }

    private Setup setup() throws IOException {
        if (!Files.exists(directory.resolve(SETUP))) {
            throw new IllegalArgumentException(
                    directory + " has no results; run --figures without --publish first, or give their --out");
        }
        Setup setup = ReportFiles.read(directory.resolve(SETUP), Setup.class);
        if (setup.isTiny) {
            throw new IllegalArgumentException("the results of --rough cannot be published");
        }
        if (!setup.isEthernet) {
            throw new IllegalArgumentException("only the results of --network ethernet can be published");
        }
        return setup;
    }

    /** The text of the page, with that content between the markers of each name. */
    private static String filled(Path page, Map<String, String> contents, PrintWriter out) throws IOException {
        String text = Files.exists(page) ? Files.readString(page) : "";
        for (Map.Entry<String, String> place : contents.entrySet()) {
            String begin = "<!-- figures: " + place.getKey() + " -->";
            int from = text.indexOf(begin);
            int to = text.indexOf("<!--", from + 1);
            if (from < 0 || !text.startsWith(END, to)) {
                throw new IllegalArgumentException(
                        page + " lacks " + begin + " or its " + END + "; --publish takes the root of a checkout");
            }
            String content = place.getValue();
            if (content.isEmpty()) {
                out.println("no results, so emptied: " + place.getKey() + " in " + page);
                content = NOT_MEASURED;
            }
            text = text.substring(0, from) + begin + "\n\n" + content + "\n" + text.substring(to);
        }
        return text;
    }

    private void plot(Path folder) throws IOException {
        writeOrDelete(folder.resolve(PLOT), SnapshotChart.svg(FigureTable.LEDGER.read(directory)));
        writeOrDelete(
                folder.resolve(OverloadChart.FILE),
                OverloadChart.svg(OverloadTable.read(directory).compared()));
    }

    private static void writeOrDelete(Path file, String svg) throws IOException {
        if (svg.isEmpty()) {
            Files.deleteIfExists(file);
        } else {
            Files.writeString(file, svg);
        }
    }
}
