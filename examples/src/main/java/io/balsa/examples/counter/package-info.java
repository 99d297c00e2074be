/** The replicated counter of the README, its remote client, and a variant that deduplicates commands by their ids. */
package io.balsa.examples.counter;
