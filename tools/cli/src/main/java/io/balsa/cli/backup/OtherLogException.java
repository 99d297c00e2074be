package io.balsa.cli.backup;

import java.io.IOException;

/** The cluster's log does not continue the copy. */
final class OtherLogException extends IOException {
    private static final long serialVersionUID = 1;

    /** @param log such as "the cluster" or "group orders" */
    OtherLogException(String log, long lastIndex) {
        super("the log of " + log + " does not continue this backup after index " + lastIndex
                + ": it was restored, recovered or created anew. The backup remains valid; follow the present cluster"
                + " into a new directory");
    }
}
