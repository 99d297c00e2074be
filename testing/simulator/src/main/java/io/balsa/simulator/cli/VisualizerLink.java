package io.balsa.simulator.cli;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** The URL of a run on the page of {@code balsa visualize}. Both that command and {@code balsa simulate} print it. */
public final class VisualizerLink {
    public static final String DEFAULT_ADDRESS = "127.0.0.1";
    public static final int DEFAULT_PORT = 8160;

    private VisualizerLink() {}

    /** {@code run}: a plan or a scenario; empty for the start page. */
    public static String of(String address, int port, String run) {
        String home = "http://" + (address.contains(":") ? "[" + address + "]" : address) + ":" + port + "/";
        return run.isEmpty() ? home : home + "#run=" + URLEncoder.encode(run, StandardCharsets.UTF_8);
    }

    /** For a visualizer that was started without options. */
    static String of(String run) {
        return of(DEFAULT_ADDRESS, DEFAULT_PORT, run);
    }
}
