/** The operator's command line. It exits with 0 on success, 1 on a failure, and 2 for invalid arguments or configuration. */
@NullMarked
package io.balsa.server.cli;

import org.jspecify.annotations.NullMarked;
