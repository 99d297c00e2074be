package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.command.Machine;
import io.balsa.benchmarks.command.Peers;
import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.compare.FigureRow.Section;
import io.balsa.benchmarks.load.Plateau;
import io.balsa.benchmarks.peer.Network;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Makes the manual's tables and plot from the results that {@code compare --figures} saved in a directory. */
record Figures(Path directory) {
    private static final String SETUP = "setup.json";
    private static final String PLOT = "snapshot.svg";
    private static final String END = "<!-- end -->";
    private static final String NOT_MEASURED = "The published run did not measure this.\n";

    /** Saved with the results, which may be published on another day or machine. */
    record Setup(String machine, String version, int warmupS, int seconds, boolean isTiny, boolean isEthernet) {
        String text(Section section) {
            if (section == Section.DEPLOYMENT) {
                return """
                    The figures of this section are of Balsa %s. %s
                    Each load was measured for %d s, after a warm-up of at most %d s.
                    """.formatted(version, machine, seconds, Plateau.MOST_WARMUPS * warmupS);
            }
            int afterColdS = new FigureRow(FigureRow.Part.DEFAULT, isTiny).warmupS(warmupS);
            return """
                The results are of Balsa %s. %s

                Each system used its default datagram size between machines, on the loopback interface, so no network card took part. Aeron Cluster's threads poll, which its processor time includes.

                Each measurement took %d s, unless its line says otherwise. A warm-up took at most %d s, or %d s after the measured first ten seconds.
                """.formatted(
                    version, machine, seconds, Plateau.MOST_WARMUPS * warmupS, Plateau.MOST_WARMUPS * afterColdS);
        }
    }

    void begin(int warmupS, int seconds, boolean isTiny, Network network) throws IOException {
        if (!Files.exists(directory.resolve(SETUP))) {
            ReportFiles.write(
                    directory.resolve(SETUP),
                    new Setup(
                            Machine.words(),
                            Peers.of(Results.OURS).version(),
                            warmupS,
                            seconds,
                            isTiny,
                            network == Network.ETHERNET));
        }
    }

    /** Writes {@code figures.md} and the plot beside the results, and returns the tables. */
    String report() throws IOException {
        StringBuilder tables = new StringBuilder();
        for (FigureTable table : FigureTable.ALL) {
            String text = table.markdown(directory);
            if (!text.isEmpty()) {
                tables.append('\n').append(text);
            }
        }
        if (!ownLedger().runs().isEmpty()) {
            tables.append('\n').append(RestartTable.markdown(ownLedger()));
        }
        Files.writeString(directory.resolve("figures.md"), tables);
        plot(directory);
        return tables.toString();
    }

    /**
     * Replaces the marked tables of each section that has results. Its tables without results are emptied, so that no section mixes two runs.
     */
    void publish(Path checkout, PrintWriter out) throws IOException {
        Setup setup = setup();
        Set<Section> measured = measuredSections();
        Map<Path, String> pages = new LinkedHashMap<>();
        for (Section section : measured) {
            replace(pages, checkout.resolve(FigureTable.PERFORMANCE), section.marker, _ -> setup.text(section));
        }
        for (FigureTable table : FigureTable.ALL) {
            if (table.page().equals(FigureTable.UNPUBLISHED) || !measured.contains(table.section())) {
                continue;
            }
            String text = table.markdown(directory);
            if (text.isEmpty()) {
                out.println("no results, so emptied: " + table.name() + " in " + table.page());
            } else if (table.read(directory).stream().anyMatch(runs -> runs.compiling() > 0)) {
                throw new IllegalArgumentException(
                        "a run of the table " + table.name() + " was still compiling; run --figures"
                                + " again to repeat it, or begin anew with a longer --warmup");
            }
            replace(pages, checkout.resolve(table.page()), table.name(), _ -> text.isEmpty() ? NOT_MEASURED : text);
        }
        replace(
                pages,
                checkout.resolve(Headline.PAGE),
                Headline.NAME,
                published -> new Headline(directory, measured, published).markdown());
        if (measured.contains(Section.MAIN)) {
            replace(
                    pages,
                    checkout.resolve(RestartTable.PAGE),
                    RestartTable.NAME,
                    _ -> RestartTable.markdown(ownLedger()));
        }
        for (Map.Entry<Path, String> page : pages.entrySet()) {
            out.println("wrote " + Files.writeString(page.getKey(), page.getValue()));
        }
        plot(checkout.resolve("docs"));
    }

    private Set<Section> measuredSections() throws IOException {
        Set<Section> measured = EnumSet.noneOf(Section.class);
        for (FigureTable table : FigureTable.ALL) {
            if (!table.page().equals(FigureTable.UNPUBLISHED)
                    && !table.markdown(directory).isEmpty()) {
                measured.add(table.section());
            }
        }
        boolean hasPlot = FigureTable.LEDGER.read(directory).stream()
                .anyMatch(system -> !system.runs().isEmpty());
        if (!hasPlot && !measured.equals(Set.of(Section.DEPLOYMENT))) {
            throw new IllegalArgumentException("the plot needs a run of the row ledger; run --figures again");
        }
        return measured;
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

    private interface Content {
        String insteadOf(String published) throws IOException;
    }

    private static void replace(Map<Path, String> pages, Path page, String name, Content content) throws IOException {
        String text = pages.getOrDefault(page, Files.exists(page) ? Files.readString(page) : "");
        String begin = "<!-- figures: " + name + " -->";
        int from = text.indexOf(begin);
        int to = text.indexOf("<!--", from + 1);
        if (from < 0 || !text.startsWith(END, to)) {
            throw new IllegalArgumentException(
                    page + " lacks " + begin + " or its " + END + "; --publish takes the root of a checkout");
        }
        pages.put(
                page,
                text.substring(0, from) + begin + "\n\n" + content.insteadOf(text.substring(from, to)) + "\n"
                        + text.substring(to));
    }

    private void plot(Path folder) throws IOException {
        String svg = SnapshotChart.svg(FigureTable.LEDGER.read(directory));
        if (!svg.isEmpty()) {
            Files.writeString(folder.resolve(PLOT), svg);
        }
    }
}
