package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.command.Machine;
import io.balsa.benchmarks.command.ReportFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Makes the manual's tables and plot from the results that {@code compare --figures} saved in a directory. */
record Figures(Path directory) {
    private static final String SETUP = "setup.json";
    private static final String PLOT = "snapshot.svg";
    private static final String END = "<!-- end -->";

    /** Saved with the results, which may be published on another day or machine. */
    record Setup(String machine, int seconds, boolean isTiny) {}

    void begin(int seconds, boolean isTiny) throws IOException {
        if (!Files.exists(directory.resolve(SETUP))) {
            ReportFiles.write(directory.resolve(SETUP), new Setup(Machine.words(), seconds, isTiny));
        }
    }

    /** Writes {@code figures.md} and the plot beside the results, and returns the tables. */
    String report() throws IOException {
        StringBuilder tables = new StringBuilder();
        for (FigureTable table : FigureTable.ALL) {
            String text = table.markdown(directory);
            if (!table.page().equals(FigureTable.README) && !text.isEmpty()) {
                tables.append('\n').append(text);
            }
        }
        Files.writeString(directory.resolve("figures.md"), tables);
        plot(directory);
        return tables.toString();
    }

    /** Replaces the marked tables in a checkout's pages. Those without results stay as they are. */
    void publish(Path checkout, PrintWriter out) throws IOException {
        Setup setup = setup();
        Map<Path, String> pages = new LinkedHashMap<>();
        replace(
                pages,
                checkout.resolve(FigureTable.PERFORMANCE),
                "machine",
                "%s Each measurement took %d s.\n".formatted(setup.machine, setup.seconds));
        for (FigureTable table : FigureTable.ALL) {
            String text = table.markdown(directory);
            if (table.page().equals(FigureTable.UNPUBLISHED)) {
                continue;
            }
            requireWarm(table);
            if (text.isEmpty()) {
                out.println("no results, so unchanged: " + table.name() + " in " + table.page());
            } else {
                replace(pages, checkout.resolve(table.page()), table.name(), text);
            }
        }
        for (Map.Entry<Path, String> page : pages.entrySet()) {
            out.println("wrote " + Files.writeString(page.getKey(), page.getValue()));
        }
        plot(checkout.resolve("docs"));
    }

    private void requireWarm(FigureTable table) throws IOException {
        if (table.read(directory).stream().anyMatch(runs -> runs.compiling() > 0)) {
            throw new IllegalArgumentException("a run of the table '" + table.name()
                    + "' was still compiling; delete its JSON file and run --figures again, or start over with"
                    + " a longer --warmup");
        }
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
        return setup;
    }

    private static void replace(Map<Path, String> pages, Path page, String name, String content) throws IOException {
        String text = pages.getOrDefault(page, Files.exists(page) ? Files.readString(page) : "");
        String begin = "<!-- figures: " + name + " -->";
        int from = text.indexOf(begin);
        int to = text.indexOf("<!--", from + 1);
        if (from < 0 || !text.startsWith(END, to)) {
            throw new IllegalArgumentException(
                    page + " lacks " + begin + " or its " + END + "; --publish takes the root of a checkout");
        }
        pages.put(page, text.substring(0, from) + begin + "\n\n" + content + "\n" + text.substring(to));
    }

    private void plot(Path folder) throws IOException {
        String svg = SnapshotChart.svg(FigureTable.LEDGER.read(directory));
        if (!svg.isEmpty()) {
            Files.writeString(folder.resolve(PLOT), svg);
        }
    }
}
