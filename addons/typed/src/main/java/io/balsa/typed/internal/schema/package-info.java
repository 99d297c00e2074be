/** Schemas: descriptions of an application's types that need none of its classes, their text form, and their compatibility. */
@NullMarked
package io.balsa.typed.internal.schema;

import org.jspecify.annotations.NullMarked;
