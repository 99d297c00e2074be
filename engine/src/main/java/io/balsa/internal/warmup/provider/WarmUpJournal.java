package io.balsa.internal.warmup.provider;

import io.balsa.config.BalsaConfig;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import java.nio.file.Path;

/**
 * The journal of the warm-up's throwaway members, found by {@code ServiceLoader}. The warm-up does not use the embedder's factory, which
 * might ignore the configuration that it is given and open the real data.
 */
public interface WarmUpJournal {
    /** HOCON that moves the journal into the directory and keeps it small. */
    String settings(Path directory, int maxEntryLength);

    Journal open(NodeIdentity identity, BalsaConfig config);
}
