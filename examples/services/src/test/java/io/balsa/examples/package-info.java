/** Checks that the manual prints the examples as they are built here. */
package io.balsa.examples;
