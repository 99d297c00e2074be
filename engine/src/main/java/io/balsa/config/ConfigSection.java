package io.balsa.config;

/**
 * Reads one section of the configuration into a record. To add a section, list its keys and defaults in a {@code reference.conf} at the
 * root of your jar, and name your implementation in {@code META-INF/services/io.balsa.config.ConfigSection}. It must be stateless, and have
 * a public no-argument constructor.
 *
 * @param <T> the record type
 */
public interface ConfigSection<T extends Record> {
    /** The path of the section, such as {@code balsa.journal}, or {@code book} for one outside Balsa's keys. */
    String path();

    /** The record type, by which {@link BalsaConfig#section} finds the section. */
    Class<T> type();

    /**
     * Reads every key of the section. For an invalid value the reader records an error and returns a placeholder, so that all errors are
     * reported together. The record is discarded if there was any.
     *
     * @throws IllegalArgumentException if the record rejects its values; reported like any other error
     */
    T read(SectionReader in);
}
