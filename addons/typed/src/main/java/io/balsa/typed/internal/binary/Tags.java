package io.balsa.typed.internal.binary;

/**
 * The first byte of each value. Up to {@link #LIST}, its upper three bits are the kind, and its lower five bits hold a number below
 * {@link #INLINE}, or say that 1 to 8 bytes with the number follow.
 */
final class Tags {
    /** Precedes a whole command, reply or state. Neither JSON nor CBOR starts with it. */
    static final int MARKER = 0xFC;

    static final int KIND_MASK = 0xE0;
    static final int INLINE = 24;

    static final int POSITIVE = 0x00;
    static final int NEGATIVE = 0x20;
    static final int BYTES = 0x40;
    static final int TEXT = 0x60;
    static final int LIST = 0x80;

    static final int RECORD = 0xA0;
    static final int VARIANT = 0xA1;
    static final int CONSTANT = 0xA2;
    static final int NULL = 0xA3;
    static final int FALSE = 0xA4;
    static final int TRUE = 0xA5;
    static final int FLOAT = 0xA6;
    static final int DOUBLE = 0xA7;
    /** A large table in a snapshot: blocks of {@link #BYTES}, each with a checksum after it, and then {@link #END}. */
    static final int PAGES = 0xA8;

    /** Follows the last component of a record, in the place of a key. */
    static final int END = 0x00;

    /** Holds the order marks of the next component. It is even, unlike the key of a name, and so low that every reader skips it. */
    static final int ORDER_KEY = 0x8000_0002;

    private Tags() {}
}
