package io.balsa.visualizer.recording;

/** A run has more events than a page can show. */
final class FilmTooLongException extends RuntimeException {
    private static final long serialVersionUID = 1;

    FilmTooLongException(int events) {
        super("the film ends here: it has " + events + " events, and a page shows no more; make the run shorter");
    }
}
