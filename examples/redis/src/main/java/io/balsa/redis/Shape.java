package io.balsa.redis;

/** How an answer of the store is shown to the client. */
enum Shape {
    /** As it is. */
    PLAIN,
    /** OK as 1, nil as 0. */
    YES_OR_NO,
    /** Any number as OK. */
    OK,
    /** The code of a type as its name. */
    TYPE,
    /** Milliseconds as whole seconds, rounded; what is negative stays. */
    SECONDS,
    /** Milliseconds as seconds and microseconds. */
    TIME,
    /** A list, where nil stands for one that is not there. */
    LIST,
    /** The first element of a list, or nil. */
    FIRST,
    /** A list of names and values as a map. */
    MAP,
    /** A list as a set. */
    SET,
    /** A list of numbers, each a byte or an i64. */
    NUMBERS,
    /** The first of such numbers, or nil. */
    NUMBER,
    /** The first of a list of scores. */
    SCORE,
    /** A list of scores. */
    SCORES,
    /** A list of members and scores as pairs, which RESP2 does not have. */
    PAIRS,
    /** A list of names and values as pairs, which RESP2 does not have. */
    FIELDS,
    /** A rank and a score, or nil. */
    PLACE,
    /** A member and its score. */
    PAIR,
    /** A step of an iteration through members and scores. */
    SCORED_SCAN
}
