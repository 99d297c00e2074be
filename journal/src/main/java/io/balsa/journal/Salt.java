package io.balsa.journal;

/**
 * The 48 random bits that tell the records of one data directory from bytes that a client wrote. They give the records their magic, and
 * they are mixed into the checksums. The first record of each segment holds the salt and is not salted itself: it has a fixed offset, which
 * no client's bytes reach. The salt never leaves the segments. See architecture/internals/journal-format.md.
 *
 * @param bits 0 for none
 */
record Salt(long bits) {
    /** For the first record of every segment, and for all records from before data format 6. */
    static final Salt NONE = new Salt(0);

    private static final long MASK = (1L << 48) - 1;

    /** Odd, so that multiplying by it maps different checksums to different ones. */
    private static final int MULTIPLIER = 0x9E37_79B1;

    /** Makes a salt from the result of {@link RecordStore#newSalt}. */
    static Salt from(long random) {
        if (random == 0) {
            return NONE;
        }
        // The magic must differ from unwritten space and from that of unsalted records.
        boolean isUsable = (int) random != 0 && (int) random != RecordView.MAGIC;
        return new Salt((isUsable ? random : ~random) & MASK);
    }

    /** From the two fields of a record's header. */
    static Salt of(int high, int low) {
        return new Salt((long) high << Integer.SIZE | Integer.toUnsignedLong(low));
    }

    int high() {
        return (int) (bits >>> Integer.SIZE);
    }

    int low() {
        return (int) bits;
    }

    boolean isNone() {
        return bits == 0;
    }

    /** The first four bytes of a record. */
    int magic() {
        return isNone() ? RecordView.MAGIC : low();
    }

    /**
     * The checksum of a record with that CRC. A CRC is linear and covers the previous checksum, so with XOR alone a client could choose
     * record lengths at which the salts of several records cancel out. The multiplication prevents that.
     */
    int checksum(int crc) {
        return isNone() ? crc : (crc ^ (int) (bits >>> 16)) * MULTIPLIER;
    }
}
