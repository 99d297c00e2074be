/** What people see of long commands. Imports nothing of ours; used by the demo and the chaos run. */
@NullMarked
package io.balsa.cli.console;

import org.jspecify.annotations.NullMarked;
