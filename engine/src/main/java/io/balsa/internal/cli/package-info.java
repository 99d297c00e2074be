/** What only the owner of a process may do: write to its console, handle its signals, and end it. Nodes, hosts and clients use none of it. */
@NullMarked
package io.balsa.internal.cli;

import org.jspecify.annotations.NullMarked;
