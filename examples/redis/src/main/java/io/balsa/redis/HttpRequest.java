package io.balsa.redis;

import io.balsa.redis.resp.Arguments;

/**
 * Knows a browser by its words. A page can make one send a request to this port, and the lines of its body would be taken for
 * commands; so the connection ends at the first line, and at the latest, as with Redis, at the one that begins with "Host:".
 */
final class HttpRequest {
    private HttpRequest() {}

    /** Whether a command that does not exist, or has too many words, is a line of an HTTP request. */
    static boolean isLineOf(Arguments words) {
        return words.is(0, "HOST:") || words.is(0, "POST") || words.count() == 3 && isVersion(words);
    }

    private static boolean isVersion(Arguments words) {
        return words.shown(2, 5).equals("HTTP/");
    }
}
