/** A state machine that pushes prices to subscribed clients. */
package io.balsa.examples.ticker;
