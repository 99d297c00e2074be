/** A replicated limit order book for one instrument, with a node, a command-line client, a reader of its commands and an exporter of its trades. */
package io.balsa.examples.orderbook;
