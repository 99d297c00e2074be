/** Reflection on an application's types: which are supported, what they contain, and their schema. */
@NullMarked
package io.balsa.typed.internal.model;

import org.jspecify.annotations.NullMarked;
