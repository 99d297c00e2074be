package io.balsa.benchmarks.cluster;

import io.balsa.api.StateMachine;
import io.balsa.api.TypeInspector;
import io.balsa.cli.command.StateMachineLoader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.function.LongFunction;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/**
 * The state machine and the calls that {@code bench commit} measures: a user's classes, or else a {@link Counter}. Each instance has its
 * own class loader, so that replicas share no static field. One thread.
 */
final class UserService implements AutoCloseable {
    private final List<StateMachineLoader> loaders = new ArrayList<>();
    private final String classPath;
    private final String machineName;
    private final String commandsName;
    private final String queriesName;
    private final int payload;
    private @Nullable TypeInspector types;

    /** The names are as for {@link StateMachineLoader#of}. If they are empty, a counter gets calls of {@code payload} bytes. */
    UserService(String classPath, String machineName, String commandsName, String queriesName, int payload) {
        this.classPath = classPath;
        this.machineName = machineName;
        this.commandsName = commandsName;
        this.queriesName = queriesName;
        this.payload = payload;
    }

    /**
     * Creates a replica's state machine, and sets this thread's context class loader for it. The threads of the node that is started next
     * inherit that loader.
     */
    StateMachine nextMachine() {
        if (machineName.isEmpty()) {
            return new Counter(true);
        }
        StateMachineLoader loader = loader(machineName);
        StateMachine machine = loader.create();
        types = machine.typeInspector();
        Thread.currentThread().setContextClassLoader(new EngineFirstLoader(loader));
        return machine;
    }

    /** Null for a service of bytes. Known once there is a state machine. */
    @Nullable
    TypeInspector types() {
        return types;
    }

    /** Makes the command with each number. It throws an {@link IllegalArgumentException} if the user's class fails. */
    LongFunction<byte[]> commands() {
        return calls(commandsName, "command", "encodeCommand");
    }

    /** As {@link #commands}. */
    LongFunction<byte[]> queries() {
        return calls(queriesName, "query", "encodeQuery");
    }

    private LongFunction<byte[]> calls(String name, String what, String encoder) {
        if (name.isEmpty()) {
            byte[] zeros = new byte[payload];
            return _ -> zeros;
        }
        LongFunction<?> calls = loader(name).create(LongFunction.class, "LongFunction<byte[]>");
        return number -> {
            Object call;
            try {
                call = calls.apply(number);
            } catch (Throwable e) {
                // Without the cause, whose class the JVM that started this one does not have.
                throw new IllegalArgumentException(name + " could not make " + what + " " + number + ": " + e);
            }
            if (call instanceof byte[] bytes) {
                return bytes;
            }
            throw new IllegalArgumentException(name + " returned " + typeOf(call) + " for " + what + " " + number
                    + "; return a byte[], which Protocol." + encoder + " makes of a typed " + what);
        };
    }

    private static String typeOf(@Nullable Object call) {
        return call == null ? "null" : "a " + call.getClass().getName();
    }

    private StateMachineLoader loader(String name) {
        try {
            loaders.add(StateMachineLoader.of(classPath, name));
            return loaders.getLast();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(loaders);
    }

    /** A node's threads also run the journal and the transport, which must not find the copies of their classes on the user's class path. */
    private static final class EngineFirstLoader extends ClassLoader {
        private final ClassLoader service;

        EngineFirstLoader(ClassLoader service) {
            super(StateMachine.class.getClassLoader());
            this.service = service;
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            return service.loadClass(name);
        }

        @Override
        protected @Nullable URL findResource(String name) {
            return service.getResource(name);
        }

        @Override
        protected Enumeration<URL> findResources(String name) throws IOException {
            return service.getResources(name);
        }
    }
}
