/**
 * The marks of a snapshot's sections, as every release has stored them. Other packages see what a section holds, and never its mark.
 */
@NullMarked
package io.balsa.internal.stored;

import org.jspecify.annotations.NullMarked;
