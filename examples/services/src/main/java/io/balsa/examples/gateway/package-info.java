/** A gateway that keeps a copy of a table of any size: it subscribes, reads in pages, and merges by log index. */
package io.balsa.examples.gateway;
