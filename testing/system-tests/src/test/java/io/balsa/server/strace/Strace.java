package io.balsa.server.strace;

import static org.junit.jupiter.api.Assumptions.abort;

import io.balsa.harness.Program;
import java.io.IOException;
import java.nio.file.Path;

/** Looks over the shoulder of a running process until closed. */
final class Strace implements AutoCloseable {
    private static final String CALLS = "trace=fdatasync,fsync,read,recvfrom,recvmsg,write,sendto,sendmsg";

    private final Program process;
    private final Path output;

    private Strace(Program process, Path output) {
        this.process = process;
        this.output = output;
    }

    /** Returns once every thread is attached. Aborts the test, saying why, where that is not possible. */
    static Strace attach(long pid, Path output) {
        // No more than a datagram is shown of each call, all of it as hexadecimal numbers.
        Program process =
                Program.optional("strace", "-f", "-y", "-xx", "-s", 2048, "-e", CALLS, "-o", output, "-p", pid);
        process.started().awaitOutput("\n");
        if (!process.output().contains("attached")) {
            return abort("strace may not look at process " + pid + ": " + process.output());
        }
        return new Strace(process, output);
    }

    /** Lets the process go on alone. */
    SystemCalls detach() throws IOException {
        process.process().destroy();
        process.awaitExit();
        return SystemCalls.parse(output);
    }

    @Override
    public void close() {
        process.close();
    }
}
