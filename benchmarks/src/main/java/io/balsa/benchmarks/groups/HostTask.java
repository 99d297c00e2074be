package io.balsa.benchmarks.groups;

import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.config.BalsaConfig;
import java.nio.file.Path;
import java.util.List;

/** What a host's process reads from its file. */
record HostTask(int id, List<String> addresses, ClusterSettings settings, String directory, int groups, int payload) {
    BalsaConfig config() {
        return settings.at(id, addresses, Path.of(directory));
    }
}
