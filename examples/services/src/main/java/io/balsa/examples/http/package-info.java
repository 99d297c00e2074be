/** A bank behind a stateless HTTP front, which applies a request with an idempotency key once. */
package io.balsa.examples.http;
