package io.balsa.simulator.check;

/** A broken invariant, which no injected fault excuses: a bug in the engine or the journal. The message says where in the run. */
public final class Violation extends AssertionError {
    private static final long serialVersionUID = 1;

    private final String checker;
    private final String bound;
    private final String text;

    /**
     * @param checker name of the checker that found it
     * @param text what is wrong
     * @param where seed, step and time
     */
    public Violation(String checker, String text, String where) {
        this(checker, "", text, where);
    }

    /** @param bound which of the checker's several demands is missed, without numbers */
    Violation(String checker, String bound, String text, String where) {
        super(checker + ": " + text + "; " + where);
        this.checker = checker;
        this.bound = bound;
        this.text = text;
    }

    /** Name of the checker that found it. */
    public String checker() {
        return checker;
    }

    /** Which demand is missed, if the checker has several with different causes; else empty. */
    public String bound() {
        return bound;
    }

    /** What is wrong. */
    public String text() {
        return text;
    }
}
