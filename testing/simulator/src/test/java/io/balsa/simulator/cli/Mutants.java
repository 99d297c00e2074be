package io.balsa.simulator.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.simulator.mutant.Mutant;
import io.balsa.simulator.mutant.MutantTable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** {@code balsa mutants}. */
public final class Mutants {
    private Mutants() {}

    /** {@code parts}: of names of mutants; none for all. Ends the process with 1 when one lives, with 2 when none has such a name. */
    public static void main(String[] parts) throws IOException {
        System.setProperty("java.util.logging.config.class", Silence.class.getName());
        try {
            System.exit(hunt(MutantTable.select(parts)) == 0 ? 0 : 1);
        } catch (IllegalArgumentException e) {
            System.err.println("balsa: " + e.getMessage());
            System.exit(2);
        }
    }

    private static int hunt(List<Mutant> mutants) throws IOException {
        String record = System.getenv("BALSA_MUTANTS_RECORD");
        if (record == null) {
            return MutantTable.hunt(System.out, MutantTable.FILE, mutants, _ -> {});
        }
        try (PrintStream names = new PrintStream(new FileOutputStream(record, true), true, UTF_8)) {
            List<String> detected = Files.readAllLines(Path.of(record));
            List<Mutant> rest = mutants.stream()
                    .filter(mutant -> !detected.contains(mutant.name()))
                    .toList();
            System.out.println((mutants.size() - rest.size()) + " of " + mutants.size() + " were detected before");
            return MutantTable.hunt(System.out, MutantTable.FILE, rest, mutant -> names.print(mutant.name() + "\n"));
        }
    }
}
