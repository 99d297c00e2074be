package io.balsa.typed.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lists the components, permitted types or constants that were removed from a type on purpose. A removed component is skipped when a
 * snapshot is restored. Any other use of a removed name in the log or in a snapshot stops the node, so first let every member take a
 * snapshot after its last use. A removed name cannot be used again.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Removed {
    /** The stored names. */
    String[] value();
}
