package io.balsa.soak;

import java.util.Locale;

/** A deliberate bug, with which the soak test must fail. */
enum Plant {
    NONE,

    /** Every process leaks every {@link Resource}. */
    LEAK,

    /** All replicas acknowledge one command and drop it, so that they still agree with each other. */
    LOST_COMMAND;

    private static final String PROPERTY = "soak.plant";

    String jvmFlag() {
        return "-D" + PROPERTY + "=" + name();
    }

    /** In this process. */
    boolean isPlanted() {
        return name().equals(System.getProperty(PROPERTY));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
