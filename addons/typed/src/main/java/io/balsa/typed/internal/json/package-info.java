/** Extensions of Jackson for JSON and its other self-describing formats. Loaded only if Jackson is on the class path. */
@NullMarked
package io.balsa.typed.internal.json;

import org.jspecify.annotations.NullMarked;
