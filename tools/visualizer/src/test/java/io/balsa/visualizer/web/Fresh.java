package io.balsa.visualizer.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.visualizer.Visualize;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;

/** {@code balsa visualize} in a process of its own. */
record Fresh(Process process, String address) implements AutoCloseable {
    static Fresh start() throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classes = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        String flags = "@" + System.getProperty("repository.root") + "/jvm.args";
        Process process = new ProcessBuilder(java, flags, "-cp", classes, Visualize.class.getName(), "--port", "0")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        BufferedReader out = process.inputReader();
        String line = String.valueOf(out.readLine());
        assertThat(line).startsWith("open http://127.0.0.1:");
        return new Fresh(process, line.replace("open ", ""));
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
