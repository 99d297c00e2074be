/** A release that builds an index over an existing table of any size, while commands go on. */
package io.balsa.examples.index;
