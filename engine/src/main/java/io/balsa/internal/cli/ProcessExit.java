package io.balsa.internal.cli;

import java.io.PrintWriter;
import java.util.function.ToIntFunction;

/** Ends the JVM with the result of its program. */
public final class ProcessExit {
    private ProcessExit() {}

    /** @param program receives standard error, and returns the exit code */
    public static void after(ToIntFunction<PrintWriter> program) {
        OutOfMemory.endsTheProcess();
        System.exit(program.applyAsInt(new PrintWriter(System.err, true, System.err.charset())));
    }
}
