package io.balsa.server.admin;

import org.jspecify.annotations.Nullable;

/** What {@code /livez} and {@code /readyz} report. Any thread. */
interface Health {
    /** Why a restart would help, or null. */
    @Nullable
    String whyDead();

    /** Why clients should go elsewhere, or null. */
    @Nullable
    String whyNotReady();
}
