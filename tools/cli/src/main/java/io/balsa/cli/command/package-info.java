/** The operator's command line. It exits with 0 on success, 1 on a failure, and 2 for invalid arguments or configuration. */
@NullMarked
package io.balsa.cli.command;

import org.jspecify.annotations.NullMarked;
