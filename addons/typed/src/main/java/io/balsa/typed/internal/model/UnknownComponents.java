package io.balsa.typed.internal.model;

/** The error of both formats for an event that is newer than its reader. */
public final class UnknownComponents {
    private UnknownComponents() {}

    public static IllegalArgumentException refusal(Class<?> record) {
        return new IllegalArgumentException("it has a component that " + record.getSimpleName()
                + " lacks; upgrade this reader, or decode with ignoringUnknownComponents()");
    }
}
