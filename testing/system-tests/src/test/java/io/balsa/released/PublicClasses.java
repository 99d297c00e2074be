package io.balsa.released;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The released types and their public and protected members, as lines of {@code docs/released-names.txt}. A top-level type is released only if
 * that list names it. The API is the part of them that Javadoc shows; the rest is internal, and gains no released members.
 */
final class PublicClasses {
    /** API without a Javadoc page: the first is generated, and the second is nested in an internal class. */
    private static final Set<String> WITHOUT_PAGE =
            Set.of("io.balsa.codec.EntryType", "io.balsa.simulator.machine.DiskFaults$Operation");

    private static final Pattern OUR_CLASS = Pattern.compile("io\\.balsa\\.[\\w.$]+");
    private static final String OURS = "io.balsa.";
    private static final Set<String> OF_EVERY_OBJECT = Set.of("equals", "hashCode", "toString");

    private final ApiSources sources;
    private final List<Class<?>> listed;
    private final Set<String> names = new TreeSet<>();
    private final Set<String> api = new TreeSet<>();
    private final Set<String> demands = new TreeSet<>();
    private final Set<String> leaks = new TreeSet<>();

    /** @param listedTypes binary names of the types in the list */
    PublicClasses(ApiSources sources, Collection<String> listedTypes) {
        this.sources = sources;
        this.listed = loadPublic(listedTypes);
        listed.forEach(this::add);
    }

    /** Every name that exists, internal or not, with its types: {@code io.balsa.api.Command.length() int}. */
    Collection<String> names() {
        return names;
    }

    /** The names that Javadoc shows. */
    Collection<String> api() {
        return api;
    }

    /** The methods that an implementation of an interface or an abstract class must have. */
    Collection<String> demands() {
        return demands;
    }

    /** Members of the API whose signature has a type that is not API, each with that type. */
    Collection<String> leaks() {
        return leaks;
    }

    /** The top-level types that get a Javadoc page, listed or not. */
    List<Class<?>> documented() {
        return loadPublic(sources.included()).stream().filter(this::isApi).toList();
    }

    /** Listed types that are neither API nor marked as internal. */
    List<Class<?>> unmarked() {
        return listed.stream()
                .filter(type -> !isApi(type) && !sources.isInternal(type))
                .toList();
    }

    /** Unmarked types within internal ones. Javadoc writes a page for each, although it hides the enclosing type. */
    List<Class<?>> strayPages() {
        return loadPublic(sources.included()).stream()
                .flatMap(type -> Arrays.stream(type.getNestMembers()))
                .filter(type -> isPublic(type) && sources.isInternal(type) && !sources.isMarked(type))
                .toList();
    }

    /** The class that a line is about. */
    static String typeOf(String name) {
        String beforeTypes = name.split("[( ]", 2)[0];
        return name.contains("(") || name.contains(" ")
                ? beforeTypes.substring(0, beforeTypes.lastIndexOf('.'))
                : beforeTypes;
    }

    private void add(Class<?> type) {
        if (!names.add(type.getName())) {
            return;
        }
        if (isApi(type)) {
            api.add(type.getName());
        }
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
            addField(type, field);
        }
        if (isExtensible(type)) {
            addProtected(type);
        }
        Arrays.stream(type.getDeclaredClasses()).filter(PublicClasses::isPublic).forEach(this::add);
    }

    /** Whether a class of another package can extend or implement it. */
    private static boolean isExtensible(Class<?> type) {
        boolean hasConstructor = Arrays.stream(type.getDeclaredConstructors())
                .anyMatch(constructor -> (constructor.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0);
        return !type.isSealed() && !Modifier.isFinal(type.getModifiers()) && (type.isInterface() || hasConstructor);
    }

    /** What a subclass can call or override, also where the type only inherits it. */
    private void addProtected(Class<?> type) {
        onlyProtected(type.getDeclaredConstructors())
                .forEach(constructor -> addCallable(type, "new", constructor, void.class));
        for (Class<?> owner = type; owner != null && owner.getName().startsWith(OURS); owner = owner.getSuperclass()) {
            onlyProtected(owner.getDeclaredMethods())
                    .forEach(method -> addCallable(type, method.getName(), method, method.getReturnType()));
            onlyProtected(owner.getDeclaredFields()).forEach(field -> addField(type, field));
        }
    }

    private static <M extends Member> List<M> onlyProtected(M[] members) {
        return Arrays.stream(members)
                .filter(member -> Modifier.isProtected(member.getModifiers()) && !member.isSynthetic())
                .toList();
    }

    /** A subclass may override or assign a protected member, so that can become neither public nor final. */
    private static String access(Member member) {
        int modifiers = member.getModifiers();
        return Modifier.isProtected(modifiers)
                ? " " + Modifier.toString(modifiers & (Modifier.PROTECTED | Modifier.FINAL))
                : "";
    }

    private void addField(Class<?> type, Field field) {
        String line =
                type.getName() + "." + field.getName() + " " + field.getType().getTypeName() + access(field);
        addMember(type, field, line, field.toGenericString());
    }

    private void addCallable(Class<?> type, String name, Executable callable, Class<?> result) {
        String parameters = Arrays.stream(callable.getParameterTypes())
                .map(Type::getTypeName)
                .collect(Collectors.joining(", "));
        String line = type.getName() + "." + name + "(" + parameters + ") " + result.getTypeName() + access(callable);
        addMember(type, callable, line, callable.toGenericString());
        if (Modifier.isAbstract(callable.getModifiers()) && isExtensible(type)) {
            demands.add(line);
        }
    }

    private void addMember(Class<?> type, Member member, String line, String declaration) {
        names.add(line);
        if (!isApi(type) || sources.isInternal(member)) {
            return;
        }
        api.add(line);
        // A declaration also has the member's own qualified name, which is no class unless it is a constructor's.
        List<String> named =
                OUR_CLASS.matcher(declaration).results().map(MatchResult::group).toList();
        named.stream()
                .flatMap(name -> load(name).stream())
                .filter(other -> !isApi(other))
                .forEach(other -> leaks.add(line + " names " + other.getName()));
    }

    private boolean isApi(Class<?> type) {
        return WITHOUT_PAGE.contains(type.getName())
                || (sources.included().contains(type.getNestHost().getName()) && !sources.isInternal(type));
    }

    private static List<Class<?>> loadPublic(Collection<String> classNames) {
        return classNames.stream()
                .flatMap(name -> load(name).stream())
                .filter(PublicClasses::isPublic)
                .toList();
    }

    private static Optional<Class<?>> load(String name) {
        try {
            return Optional.of(Class.forName(name, false, PublicClasses.class.getClassLoader()));
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        }
    }

    private static boolean isPublic(Class<?> type) {
        Class<?> outer = type.getDeclaringClass();
        return Modifier.isPublic(type.getModifiers()) && (outer == null || isPublic(outer));
    }
}
