/** Tests of the typed layer on real nodes. */
package io.balsa.examples.typed;
