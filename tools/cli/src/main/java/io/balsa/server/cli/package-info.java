/** The main class, under the name that users' start scripts have. */
@NullMarked
package io.balsa.server.cli;

import org.jspecify.annotations.NullMarked;
