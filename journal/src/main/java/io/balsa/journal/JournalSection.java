package io.balsa.journal;

import io.balsa.config.ConfigSection;
import io.balsa.config.SectionReader;

/**
 * Reads {@link JournalConfig}.
 *
 * @hidden Internal, not part of the API.
 */
public final class JournalSection implements ConfigSection<JournalConfig> {
    @Override
    public String path() {
        return "balsa.journal";
    }

    @Override
    public Class<JournalConfig> type() {
        return JournalConfig.class;
    }

    @Override
    public JournalConfig read(SectionReader in) {
        return JournalConfig.read(in);
    }
}
