package io.balsa.internal.eventloop;

import java.util.Arrays;
import java.util.regex.Pattern;

/** Chooses the advice for a loop that is blocked or stalled, by whether its stack has any code of the application. */
public final class StackAdvice {
    /** The engine, and what it calls for itself. The bundled servers and examples are applications. */
    private static final Pattern OWN = Pattern.compile("(java|javax|jdk|sun|com\\.sun|io\\.aeron|org\\.agrona"
            + "|net\\.openhft|org\\.HdrHistogram|io\\.micrometer|com\\.typesafe"
            + "|io\\.balsa\\.(api|config|core|internal|journal|metrics|micrometer|node|spi|transport|typed))\\..*"
            + "|io\\.balsa\\.(Raft(Node|Host|Client|HostClient)|WarmUp)(\\$.*)?");

    private StackAdvice() {}

    /** @param forApplication the advice if the loop is in a state machine, handler or other code of the application */
    public static String on(Throwable where, String forApplication) {
        boolean isOwn = Arrays.stream(where.getStackTrace())
                .allMatch(frame -> OWN.matcher(frame.getClassName()).matches());
        return isOwn
                ? "The stack is in Balsa's own code. Check the machine for a lack of processor time, swapping and a"
                        + " slow disk; if it has none, report this with the stack"
                : forApplication;
    }
}
