package io.balsa.journal;

import com.typesafe.config.ConfigUtil;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.warmup.provider.WarmUpJournal;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import java.nio.file.Path;
import org.agrona.BitUtil;

/**
 * Provides the warm-up with journals. Found by {@code ServiceLoader}.
 *
 * @hidden Internal, not part of the API.
 */
public final class ChronicleWarmUp implements WarmUpJournal {
    private static final int RECORDS_PER_SEGMENT = 4;

    /** Segments are short, so that they are rolled, purged and reused within seconds. */
    @Override
    public String settings(Path directory, int maxEntryLength) {
        long recordLength = 2L * BitUtil.findNextPositivePowerOfTwo(maxEntryLength);
        long segmentSize = RECORDS_PER_SEGMENT * recordLength;
        return "balsa.journal { directory = %s, max-record-length = %s, segment-size = %s, prepare-limit = %s, pool-size = %s, reserve-size = 4MiB }"
                .formatted(
                        ConfigUtil.quoteString(directory.toString()),
                        recordLength,
                        segmentSize,
                        2 * segmentSize,
                        2 * segmentSize);
    }

    @Override
    public Journal open(NodeIdentity identity, BalsaConfig config) {
        return ChronicleJournal.open(identity, config);
    }
}
