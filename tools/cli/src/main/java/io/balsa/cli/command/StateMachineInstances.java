package io.balsa.cli.command;

import io.balsa.api.StateMachine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/** The instances of one version of a user's state machine. Each has its own class loader, so that its static fields are as fresh as on a node. */
final class StateMachineInstances implements AutoCloseable {
    private final List<StateMachineLoader> loaders = new ArrayList<>();
    private final String classPath;
    private final String className;
    private @Nullable Instance prepared;

    record Instance(StateMachine machine, ClassLoader loader) {}

    /** As for {@link StateMachineLoader#of}. */
    StateMachineInstances(String classPath, String className) {
        this.classPath = classPath;
        this.className = className;
    }

    /** Creates the next instance now, so that a class that cannot be used is reported early. */
    void prepare() throws IOException {
        prepared = next();
    }

    Instance next() throws IOException {
        Instance ready = prepared;
        prepared = null;
        if (ready != null) {
            return ready;
        }
        try {
            StateMachineLoader loader = StateMachineLoader.of(classPath, className);
            loaders.add(loader);
            return new Instance(loader.create(), loader);
        } catch (IllegalArgumentException e) {
            throw new UserError(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(loaders);
    }
}
