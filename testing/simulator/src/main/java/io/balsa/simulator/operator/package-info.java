/**
 * The procedures of an operator, which retry until they succeed or the faults end: changes of the members, readmissions, holds of an upgrade,
 * recoveries and promotions. Plans start them by their actions.
 */
@NullMarked
package io.balsa.simulator.operator;

import org.jspecify.annotations.NullMarked;
