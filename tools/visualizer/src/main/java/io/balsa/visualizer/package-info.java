/** The command {@code balsa visualize}. It starts the server of {@code web}, which serves the runs that {@code recording} records. */
@NullMarked
package io.balsa.visualizer;

import org.jspecify.annotations.NullMarked;
