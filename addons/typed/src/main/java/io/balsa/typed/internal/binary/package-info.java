/** The binary format of {@code architecture/internals/table-format.md#values}: a tree of coders for an application's types, and readers that need only a schema. */
@NullMarked
package io.balsa.typed.internal.binary;

import org.jspecify.annotations.NullMarked;
