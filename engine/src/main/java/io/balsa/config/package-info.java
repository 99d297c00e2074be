/**
 * The configuration file as immutable, self-validating records; start with {@link io.balsa.config.BalsaConfig}. Each module, and any
 * application, lists its keys, defaults and units in its own {@code reference.conf} and reads them with its own
 * {@link io.balsa.config.ConfigSection}. Files are read once, on the caller's thread, before a node starts.
 */
@NullMarked
package io.balsa.config;

import org.jspecify.annotations.NullMarked;
