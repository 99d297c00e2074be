/** Tests of the command line. */
@NullMarked
package io.balsa.cli.command;

import org.jspecify.annotations.NullMarked;
