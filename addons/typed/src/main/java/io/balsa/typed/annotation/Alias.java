package io.balsa.typed.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The name under which a permitted type, a record component or an enum constant is stored. After a rename, give the original name here.
 * The bytes then stay the same, so logged commands, snapshots, older nodes and older clients are not affected.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD})
public @interface Alias {
    /** The stored name. */
    String value();
}
