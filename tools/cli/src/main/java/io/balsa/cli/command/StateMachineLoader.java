package io.balsa.cli.command;

import io.balsa.api.StateMachine;
import io.balsa.internal.replay.ContextLoader;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * Creates instances of a user's state machine from a class path. Only the engine and Agrona are shared with this program. All else comes from the
 * user's class path first, so two versions of a class can run side by side, and the typed layer sees the user's own Jackson and PCollections.
 */
public final class StateMachineLoader extends URLClassLoader {
    private static final Pattern SHARED = Pattern.compile(
            "org\\.agrona\\..*|io\\.balsa\\.([A-Z][^.]*|(api|codec|config|core|internal|metrics|node|spi)\\..*)");

    private final List<Path> entries;
    private final String className;
    /** Empty for the constructor. */
    private final String methodName;

    private StateMachineLoader(URL[] urls, List<Path> entries, String name) {
        super(urls, getPlatformClassLoader());
        this.entries = entries;
        String[] parts = name.split("#", 2);
        className = parts[0];
        methodName = parts.length > 1 ? parts[1] : "";
    }

    /**
     * @param classPath as for {@code java -cp}; may be empty
     * @param name a class with a constructor without parameters, or {@code Class#method} for a static method without any
     * @throws IllegalArgumentException if an entry of the class path does not exist
     */
    public static StateMachineLoader of(String classPath, String name) throws IOException {
        List<Path> entries = entriesOf(classPath);
        for (Path entry : entries) {
            if (Files.notExists(entry)) {
                throw new IllegalArgumentException("the class path names " + entry + ", which does not exist");
            }
        }
        entries.addAll(entriesOf(System.getProperty("java.class.path")));
        List<URL> urls = new ArrayList<>();
        for (Path entry : entries) {
            urls.add(entry.toUri().toURL());
        }
        return new StateMachineLoader(urls.toArray(URL[]::new), entries, name);
    }

    private static List<Path> entriesOf(String classPath) throws IOException {
        List<Path> entries = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            Path path = Path.of(entry);
            Path directory = path.toAbsolutePath().resolveSibling("");
            if (path.endsWith("*") && Files.isDirectory(directory)) {
                try (Stream<Path> files = Files.list(directory)) {
                    files.filter(file -> file.toString().endsWith(".jar"))
                            .sorted()
                            .forEach(entries::add);
                }
            } else if (!entry.isEmpty()) {
                entries.add(path);
            }
        }
        return entries;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        return SHARED.matcher(name).matches()
                ? Class.forName(name, false, StateMachine.class.getClassLoader())
                : super.loadClass(name, resolve);
    }

    /** @throws IllegalArgumentException if there is no such state machine, or it cannot be created; the message says what to do */
    public StateMachine create() {
        return create(StateMachine.class, "state machine");
    }

    /** The same for a class of another type, which must be the JDK's or the engine's. {@code what} names it in messages. */
    public <T> T create(Class<T> type, String what) {
        try (var _ = new ContextLoader(this)) {
            Object created = instantiate(Class.forName(className, true, this));
            if (type.isInstance(created)) {
                return type.cast(created);
            }
            throw new IllegalArgumentException(
                    name() + (methodName.isEmpty() ? " is not a " : " does not return a ") + type.getName());
        } catch (ClassNotFoundException e) {
            throw new IllegalArgumentException("the class path has no class " + className + "; " + whereToFind(), e);
        } catch (NoSuchMethodException | InstantiationException | IllegalAccessException e) {
            throw new IllegalArgumentException(
                    name() + " cannot be called without arguments; write a static method without parameters that"
                            + " returns a new " + what + ", and name it as Class#method",
                    e);
        } catch (InvocationTargetException | ExceptionInInitializerError e) {
            throw new IllegalArgumentException(name() + " could not be created: " + e.getCause(), e);
        } catch (LinkageError e) {
            throw new IllegalArgumentException(
                    name() + " could not be loaded (" + e + "); put its dependencies on the class path too", e);
        }
    }

    private String whereToFind() {
        String nested = "BOOT-INF/classes/" + className.replace('.', '/') + ".class";
        for (Path entry : entries) {
            if (holds(entry, nested)) {
                return "Spring Boot has nested it in " + entry + ". Run java -Djarmode=tools -jar " + entry
                        + " extract --destination extracted, and give --class-path extracted/" + entry.getFileName();
            }
        }
        return "give its full name, with $ before a nested class";
    }

    private static boolean holds(Path jar, String name) {
        try (ZipFile file = new ZipFile(jar.toFile())) {
            return file.getEntry(name) != null;
        } catch (IOException noJar) {
            return false;
        }
    }

    private Object instantiate(Class<?> type)
            throws NoSuchMethodException, InstantiationException, IllegalAccessException, InvocationTargetException {
        if (methodName.isEmpty()) {
            Constructor<?> constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            return constructor.newInstance();
        }
        Method method = type.getDeclaredMethod(methodName);
        if (!Modifier.isStatic(method.getModifiers())) {
            throw new NoSuchMethodException(methodName);
        }
        method.setAccessible(true);
        return method.invoke(null);
    }

    private String name() {
        return methodName.isEmpty() ? className : className + "#" + methodName;
    }
}
