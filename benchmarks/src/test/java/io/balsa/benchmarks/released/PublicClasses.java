package io.balsa.benchmarks.released;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a program can name of the packages that embedders and test authors use, and of the classes that these lead to, a line for
 * each class, method and field.
 */
final class PublicClasses {
    private static final List<String> PACKAGES = List.of(
            "io.balsa",
            "io.balsa.api",
            "io.balsa.config",
            "io.balsa.micrometer",
            "io.balsa.spi",
            "io.balsa.journal",
            "io.balsa.transport.aeron",
            "io.balsa.simulator",
            "io.balsa.simulator.check");

    /** Classes of other packages that a released member returns, takes or throws, or that the manual shows. */
    private static final Set<String> CLASSES = Set.of(
            "io.balsa.codec.EntryType",
            "io.balsa.core.BrokenInvariantException",
            "io.balsa.core.Raft",
            "io.balsa.journal.chronicle.SegmentRollCycle",
            "io.balsa.metrics.Durations",
            "io.balsa.metrics.Metric",
            "io.balsa.metrics.Metric$Kind",
            "io.balsa.metrics.NodeMetrics",
            "io.balsa.node.Counter",
            "io.balsa.node.Counters",
            "io.balsa.node.DropReason",
            "io.balsa.node.StateMachineException",
            "io.balsa.simulator.machine.DiskFaults$Operation",
            "io.balsa.simulator.machine.FailedSync",
            "io.balsa.simulator.machine.Link",
            "io.balsa.simulator.machine.Message",
            "io.balsa.simulator.machine.PageCache");

    /** Classes that released ones name, but only in members that are of use inside the engine: the members are left out, too. */
    private static final Set<String> LEFT_OUT = Set.of(
            "io.balsa.core.Candidacy",
            "io.balsa.core.Members",
            "io.balsa.core.Replication",
            "io.balsa.core.Setup",
            "io.balsa.internal.wire.Envelope",
            "io.balsa.internal.client.SessionMessage");

    private static final Pattern OUR_CLASS = Pattern.compile("io\\.balsa\\.[\\w.$]+");
    private static final String OURS = "io.balsa.";
    private static final Set<String> OF_EVERY_OBJECT = Set.of("equals", "hashCode", "toString");

    private final Set<String> names = new TreeSet<>();
    private final Set<String> demands = new TreeSet<>();
    private final Set<String> unexplained = new TreeSet<>();

    PublicClasses() {
        List<ImportOption> noTests =
                List.of(new ImportOption.DoNotIncludeTests(), location -> !location.contains("-tests.jar"));
        new ClassFileImporter(noTests)
                .importPackages("io.balsa").stream()
                        .filter(type -> isReleased(type.getName()))
                        .map(JavaClass::reflect)
                        .filter(PublicClasses::isPublic)
                        .forEach(this::add);
    }

    /** Every name, with its types: {@code io.balsa.api.Command.length() int}. */
    Collection<String> names() {
        return names;
    }

    /** Those of them that whoever implements an interface must write. */
    Collection<String> demands() {
        return demands;
    }

    /** Members that name a class which is neither released nor left out, and that class. */
    Collection<String> unexplained() {
        return unexplained;
    }

    /** The class that a line speaks of. */
    static String typeOf(String name) {
        String beforeTypes = name.split("[( ]", 2)[0];
        return name.contains("(") || name.contains(" ")
                ? beforeTypes.substring(0, beforeTypes.lastIndexOf('.'))
                : beforeTypes;
    }

    private void add(Class<?> type) {
        names.add(type.getName());
        for (Constructor<?> constructor : type.getConstructors()) {
            addCallable(type, "new", constructor, void.class);
        }
        for (Method method : type.getMethods()) {
            if (method.getDeclaringClass().getName().startsWith(OURS)
                    && !method.isSynthetic()
                    && !OF_EVERY_OBJECT.contains(method.getName())) {
                addCallable(type, method.getName(), method, method.getReturnType());
            }
        }
        for (Field field : type.getFields()) {
            explain(type, field.getName(), field.getGenericType());
            if (isReleased(field.getType())) {
                names.add(type.getName() + "." + field.getName() + " "
                        + field.getType().getTypeName());
            }
        }
    }

    private void explain(Class<?> type, String member, Type... types) {
        for (Type one : types) {
            OUR_CLASS
                    .matcher(one.getTypeName())
                    .results()
                    .map(MatchResult::group)
                    .filter(name -> !isReleased(name) && !LEFT_OUT.contains(name))
                    .forEach(name -> unexplained.add(type.getName() + "." + member + " names " + name));
        }
    }

    private void addCallable(Class<?> type, String name, Executable callable, Class<?> result) {
        explain(type, name, callable.getGenericParameterTypes());
        explain(type, name, callable.getGenericExceptionTypes());
        explain(type, name, callable.getAnnotatedReturnType().getType());
        if (!Stream.concat(Stream.of(result), Arrays.stream(callable.getParameterTypes()))
                .allMatch(PublicClasses::isReleased)) {
            return;
        }
        String parameters = String.join(
                ", ",
                Arrays.stream(callable.getParameterTypes())
                        .map(Class::getTypeName)
                        .toList());
        String line = type.getName() + "." + name + "(" + parameters + ") " + result.getTypeName();
        names.add(line);
        if (type.isInterface() && Modifier.isAbstract(callable.getModifiers()) && !type.isSealed()) {
            demands.add(line);
        }
    }

    /** A member that names a type from within the engine is of no use outside of it. */
    private static boolean isReleased(Class<?> type) {
        Class<?> element = type.isArray() ? type.getComponentType() : type;
        return !element.getName().startsWith(OURS) || isReleased(element.getName());
    }

    private static boolean isReleased(String name) {
        return CLASSES.contains(name) || PACKAGES.contains(name.split("\\.(?=\\p{Upper})", 2)[0]);
    }

    private static boolean isPublic(Class<?> type) {
        Class<?> outer = type.getDeclaringClass();
        return Modifier.isPublic(type.getModifiers()) && (outer == null || isPublic(outer));
    }
}
