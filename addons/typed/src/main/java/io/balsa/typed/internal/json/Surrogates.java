package io.balsa.typed.internal.json;

import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Keeps unpaired surrogates out of requests and out of the keys of a snapshot. Jackson writes such a map key as JSON but cannot read it
 * back, and cannot write such a string as CBOR at all.
 */
public final class Surrogates {
    private Surrogates() {}

    /** Checks every name and string of a document. */
    public static void requirePaired(JsonParser parser) {
        for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
            if (token == JsonToken.PROPERTY_NAME || token == JsonToken.VALUE_STRING) {
                requirePaired(parser.getString());
            }
        }
    }

    static void requirePaired(String text) {
        int at = 0;
        while (at < text.length()) {
            int codePoint = text.codePointAt(at);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                throw new IllegalArgumentException("a string has an unpaired surrogate at position " + at);
            }
            at += Character.charCount(codePoint);
        }
    }
}
