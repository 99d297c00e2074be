package io.balsa.simulator.check;

/** A broken invariant, which no injected fault excuses: a bug in the engine or the journal. The message says where in the run. */
public final class Violation extends AssertionError {
    private static final long serialVersionUID = 1;

    private final String checker;
    private final String text;

    /**
     * @param checker name of the checker that found it
     * @param text what is wrong
     * @param where seed, step and time
     */
    public Violation(String checker, String text, String where) {
        super(checker + ": " + text + "; " + where);
        this.checker = checker;
        this.text = text;
    }

    /** Name of the checker that found it. */
    public String checker() {
        return checker;
    }

    /** What is wrong. */
    public String text() {
        return text;
    }
}
