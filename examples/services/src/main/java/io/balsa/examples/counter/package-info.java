/** The typed counter of the README with its node and client, the same on the byte API, and one that deduplicates commands. */
package io.balsa.examples.counter;
