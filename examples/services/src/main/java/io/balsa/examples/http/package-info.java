/** A bank whose servers each run a node, HTTP handlers and an exporter. It applies a request with an idempotency key once. */
package io.balsa.examples.http;
