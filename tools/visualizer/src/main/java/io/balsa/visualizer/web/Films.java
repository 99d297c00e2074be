package io.balsa.visualizer.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.simulator.mutant.MutantWorld;
import io.balsa.visualizer.recording.Film;
import java.lang.reflect.InvocationTargetException;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Makes films of runs, of the engine as it is or with a mistake in it. As many at a time as there are processors. */
final class Films {
    /** How the run of real journals begins. A random key follows, because the port has no other authentication. */
    private static final String JOURNALS = "journals";

    private final Semaphore processors = new Semaphore(Runtime.getRuntime().availableProcessors());
    private final Mistakes mistakes;
    private final String journals;
    private final String journalsRun = JOURNALS + "-" + UUID.randomUUID();

    /** {@code journals}: the film of what real nodes wrote; empty when nobody gave any. */
    Films(Mistakes mistakes, String journals) {
        this.mistakes = mistakes;
        this.journals = journals;
    }

    String journalsRun() {
        return journalsRun;
    }

    /** The film of a run without the events before a number, which the page has already. */
    String film(String run, String mistake, int from) {
        if (run.strip().startsWith(JOURNALS)) {
            if (journals.isEmpty()) {
                throw new IllegalArgumentException("no journals were given: balsa visualize DIRECTORY...");
            }
            if (!MessageDigest.isEqual(run.strip().getBytes(UTF_8), journalsRun.getBytes(UTF_8))) {
                throw new IllegalArgumentException(
                        "to see the journals, open the link that balsa visualize has printed");
            }
            return journals;
        }
        return make(mistake, "of", run, from, null);
    }

    /** @throws IllegalArgumentException when nobody can ask that */
    String why(String run, String mistake, int event, String about) {
        if (run.strip().startsWith(JOURNALS)) {
            return "A journal says what its node did, and not why.";
        }
        return make(mistake, "why", run, event, about);
    }

    private String make(String mistake, String what, String run, int number, @Nullable String about) {
        processors.acquireUninterruptibly();
        try {
            if (!mistake.isEmpty()) {
                return inWorld(mistakes.world(mistake), what, run, number, about);
            }
            return about == null ? Film.of(run, number) : Film.why(run, number, about);
        } finally {
            processors.release();
        }
    }

    /** Only texts and numbers pass between two worlds. */
    private static String inWorld(MutantWorld world, String what, String run, int number, @Nullable String about) {
        try {
            Class<?> film = world.loadClass(Film.class.getName());
            Object answer = about == null
                    ? film.getMethod(what, String.class, int.class).invoke(null, run, number)
                    : film.getMethod(what, String.class, int.class, String.class)
                            .invoke(null, run, number, about);
            return String.valueOf(answer);
        } catch (InvocationTargetException failure) {
            Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
            throw new IllegalArgumentException(String.valueOf(cause.getMessage()), failure);
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
