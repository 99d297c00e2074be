package io.balsa.config;

/**
 * One value in force.
 *
 * @param key       its full path
 * @param value     as a file would write it
 * @param origin    the file and line that set it, a system property, an environment variable, or {@code default}
 * @param isDefault whether nobody set it
 * @hidden Internal, not part of the API.
 */
public record Setting(String key, String value, String origin, boolean isDefault) {}
