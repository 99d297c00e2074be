package io.balsa.journal;

import io.balsa.spi.JournalException;
import org.jspecify.annotations.Nullable;

/**
 * Records that were written are damaged, unreadable or missing. Other members may have copies.
 *
 * @hidden Internal, not part of the API.
 */
public final class DamageException extends JournalException {
    private static final long serialVersionUID = 1;

    public DamageException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
