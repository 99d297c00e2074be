package io.balsa.typed.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The value of a record component in data that lacks it, which makes the component safe to add. A component that has its default value is
 * not written, so the default can never change. A component whose type is a record or a sealed interface must be an
 * {@link java.util.Optional} instead.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface Default {
    /**
     * The value as its type prints it, such as {@code "5"} or {@code "PT1M"}, or the name of an enum constant. Leave it out for zero, false,
     * or an empty string, array or collection.
     */
    String value() default "";
}
