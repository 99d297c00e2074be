package io.balsa.internal.security;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** One element of ASN.1 DER: as much as it takes to repackage a private key for the JDK, which has no public API for it. */
final class Der {
    static final int INTEGER = 0x02;
    static final int OCTET_STRING = 0x04;
    static final int SEQUENCE = 0x30;

    private static final int LONG_FORM = 0x80;
    private static final int MAX_LENGTH_BYTES = 3;

    private final int tag;
    private final byte[] content;

    Der(int tag, byte[] content) {
        this.tag = tag;
        this.content = content;
    }

    static Der sequence(Der... elements) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (Der element : elements) {
            out.writeBytes(element.encoded());
        }
        return new Der(SEQUENCE, out.toByteArray());
    }

    /** @throws IllegalArgumentException if the bytes are malformed */
    static Der parse(byte[] bytes) {
        return new Der(SEQUENCE, bytes).get(0);
    }

    /** The elements of a sequence. */
    List<Der> elements() {
        List<Der> elements = new ArrayList<>();
        int at = 0;
        while (at < content.length) {
            require(content.length - at >= 2);
            int kind = content[at++] & 0xff;
            int length = content[at++] & 0xff;
            if (length >= LONG_FORM) {
                int count = length - LONG_FORM;
                require(count <= MAX_LENGTH_BYTES && count <= content.length - at);
                length = new BigInteger(1, content, at, count).intValue();
                at += count;
            }
            require(length <= content.length - at);
            elements.add(new Der(kind, Arrays.copyOfRange(content, at, at + length)));
            at += length;
        }
        return elements;
    }

    Der get(int index) {
        List<Der> elements = elements();
        require(index < elements.size());
        return elements.get(index);
    }

    int tag() {
        return tag;
    }

    byte[] content() {
        return content;
    }

    String hex() {
        return HexFormat.of().formatHex(content);
    }

    byte[] encoded() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (content.length < LONG_FORM) {
            out.write(content.length);
        } else {
            int count = Integer.BYTES - Integer.numberOfLeadingZeros(content.length) / Byte.SIZE;
            out.write(LONG_FORM + count);
            for (int i = count - 1; i >= 0; i--) {
                out.write(content.length >>> (i * Byte.SIZE));
            }
        }
        out.writeBytes(content);
        return out.toByteArray();
    }

    private static void require(boolean holds) {
        if (!holds) {
            throw new IllegalArgumentException("has a damaged key; write the file again");
        }
    }
}
