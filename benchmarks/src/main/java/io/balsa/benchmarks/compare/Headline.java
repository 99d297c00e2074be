package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.compare.FigureRow.Part;
import io.balsa.benchmarks.compare.FigureRow.Section;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The README's table, and its list of the comparisons that Balsa loses. That list is generated, because a sentence in the page would outlive the
 * run that it describes.
 *
 * @param measured the sections whose results are in the directory
 * @param published the present text, from which the lines of the other sections are kept
 */
record Headline(Path directory, Set<Section> measured, String published) {
    static final String PAGE = "README.md";
    static final String NAME = "headline";

    private static final List<FigureTable> PARTS =
            List.of(part("""
                ledger: transfers/s between snapshots = commands/s
                ledger: p99 at 20,000/s, ms = no snapshot, p99 ms
                ledger: longest latency through a snapshot, ms = through a snapshot, max ms
                ledger: heap, MiB = heap, MiB
                ledger: restart of a follower, s = restart, s
                256 bytes: commands/s = window-4096 throughput
                """, Part.LEDGER, Part.DEFAULT), part("""
                    50 TLS clients: median wait when the leader closes, ms = crowd-close median client, ms
                    50 TLS clients: median wait when it is killed, ms = crowd-kill median client, ms
                    """, Part.CROWD_CLOSE, Part.CROWD_KILL));

    private static FigureTable part(String lines, Part... parts) {
        return new FigureTable(PAGE, NAME, "with `fsync`", FigureTable.both(parts), lines);
    }

    String markdown() throws IOException {
        StringBuilder text = new StringBuilder(PARTS.getFirst().head());
        for (FigureTable part : PARTS) {
            if (measured.contains(part.section())) {
                text.append(part.figures(part.read(directory)));
            } else {
                part.labels().forEach(label -> text.append(kept("| " + label + " |")));
            }
        }
        return text + losses();
    }

    private String losses() throws IOException {
        StringBuilder list = new StringBuilder();
        for (FigureTable table : FigureTable.ALL) {
            if (table.page().equals(FigureTable.PERFORMANCE) && table.hasRival()) {
                list.append(lossesIn(table));
            }
        }
        return list.isEmpty()
                ? ""
                : "\nOf all comparisons in [Performance](" + FigureTable.PERFORMANCE
                        + "), Balsa loses these in the median pair:\n\n" + list;
    }

    private String lossesIn(FigureTable table) throws IOException {
        String start = "- " + table.title() + ": ";
        if (!measured.contains(table.section())) {
            return kept(start);
        }
        List<String> lost = table.lost(directory);
        return lost.isEmpty() ? "" : start + String.join("; ", lost) + ".\n";
    }

    private String kept(String start) {
        return published
                .lines()
                .filter(line -> line.startsWith(start))
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }
}
