/** Seeded upgrades and rollbacks of an application with a stored schema (Rule 57). */
@NullMarked
package io.balsa.simulator.schemas;

import org.jspecify.annotations.NullMarked;
