package io.balsa.server.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes a Jepsen history of the list-append workload: one EDN map per line, in the order of real time. Thread-safe. */
final class HistoryFile {
    /** {@code FAIL} had no effect. {@code INFO} may take effect at any later time, so its process must not be used again. */
    enum Type {
        INVOKE,
        OK,
        FAIL,
        INFO
    }

    private final Writer out;
    private final long startNs = System.nanoTime();
    private long index;
    private int processes;

    HistoryFile(Writer out) {
        this.out = out;
    }

    synchronized int newProcess() {
        return processes++;
    }

    void append(int process, Type type, int key, int element) {
        write(Integer.toString(process), type, ":txn", "[[:append " + key + " " + element + "]]");
    }

    /** @param elements null unless the type is {@code OK} */
    void read(int process, Type type, int key, @Nullable List<Integer> elements) {
        String result = elements == null || elements.isEmpty()
                ? "nil"
                : elements.stream().map(String::valueOf).collect(Collectors.joining(" ", "[", "]"));
        write(Integer.toString(process), type, ":txn", "[[:r " + key + " " + result + "]]");
    }

    void faultStarts(Fault fault, int node) {
        nemesis(":start", fault, node);
    }

    void faultStops(Fault fault, int node) {
        nemesis(":stop", fault, node);
    }

    /** Jepsen has two lines for each operation of its nemesis, as for any other. */
    private synchronized void nemesis(String function, Fault fault, int node) {
        write(":nemesis", Type.INFO, function, "nil");
        write(":nemesis", Type.INFO, function, "[" + keyword(fault) + (fault.sparesOthers() ? " " + node : "") + "]");
    }

    private synchronized void write(String process, Type type, String function, String value) {
        try {
            out.write("{:index " + index++ + ", :time " + (System.nanoTime() - startNs) + ", :process " + process
                    + ", :type " + keyword(type) + ", :f " + function + ", :value " + value + "}\n");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the history: " + e.getMessage(), e);
        }
    }

    private static String keyword(Enum<?> constant) {
        return ":" + constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
