/**
 * A run as a page shows it: every event with what changed, as JSON, and in words why something is as it is. One thread for each film.
 */
@NullMarked
package io.balsa.visualizer.recording;

import org.jspecify.annotations.NullMarked;
