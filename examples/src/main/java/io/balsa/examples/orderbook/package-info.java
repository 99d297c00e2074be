/** A replicated limit order book for one instrument, with a node and a command-line client. */
package io.balsa.examples.orderbook;
