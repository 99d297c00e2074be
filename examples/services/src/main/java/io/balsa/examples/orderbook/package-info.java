/** A replicated limit order book for one instrument, with a node, a command-line client and a downstream reader. */
package io.balsa.examples.orderbook;
