/** Exports the events of a state machine to a SQL database, each exactly once: see {@link io.balsa.jdbc.JdbcExporter}. */
@NullMarked
package io.balsa.jdbc;

import org.jspecify.annotations.NullMarked;
