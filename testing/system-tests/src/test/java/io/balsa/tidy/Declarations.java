package io.balsa.tidy;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The packages, types and members that Java sources declare or import. A word in a comment or a string declares nothing.
 *
 * <p>A type of the JDK or of a library is inspected by reflection. Libraries of other modules are not on this test's class path, so a member
 * of such a type counts only if a source that imports the type also uses the member.
 */
final class Declarations {
    private static final Pattern NAME = Pattern.compile("((?:[a-z]\\w*\\.)*)([A-Z]\\w*)((?:\\.\\w+)*)");

    private final Set<String> packages = new HashSet<>();
    private final Map<String, Declared> declared = new HashMap<>();
    /** For each imported type, the member names that the importing sources use. */
    private final Map<String, Set<String>> imported = new HashMap<>();
    /** The qualified names of all declared and imported types, by simple name. */
    private final Map<String, Set<String>> bySimpleName = new HashMap<>();
    /** Loggers and Flight Recorder events have names that look like packages and classes. */
    private final Set<String> loggersAndEvents = new HashSet<>();

    private record Declared(Set<String> members, List<String> supertypes) {}

    Declarations(List<SourceFile> sources) {
        sources.forEach(this::add);
    }

    /** Whether that is one of our packages, in full or without its first segments, or the name of a logger. */
    boolean hasPackage(String name) {
        return loggersAndEvents.contains(name) || packages.stream().anyMatch(known -> endsWith(known, name));
    }

    /** Whether {@code Type}, {@code pkg.Type}, {@code Type.Nested.member} or the like resolves. A package may lack its first segments. */
    boolean hasTypeOrMember(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return false;
        }
        List<String> path = Stream.of(parts.group(3).split("\\.")).skip(1).toList();
        return loggersAndEvents.contains(name)
                || types(parts.group(1) + parts.group(2)).anyMatch(type -> resolves(type, path));
    }

    /** The qualified names that a partly qualified name may stand for. */
    private Stream<String> types(String name) {
        Stream<String> known =
                bySimpleName.getOrDefault(lastSegment(name), Set.of()).stream().filter(type -> endsWith(type, name));
        return Stream.concat(
                known,
                Stream.of(name, "java.lang." + name).filter(type -> load(type).isPresent()));
    }

    private boolean resolves(String type, List<String> path) {
        if (path.isEmpty()) {
            return true;
        }
        String nested = type + "." + path.getFirst();
        if (declared.containsKey(nested)
                || imported.containsKey(nested)
                || load(nested).isPresent()) {
            return resolves(nested, path.subList(1, path.size()));
        }
        return path.size() == 1 && hasMember(type, path.getFirst(), new HashSet<>());
    }

    private boolean hasMember(String type, String member, Set<String> visited) {
        if (!visited.add(type)) {
            return false;
        }
        Declared ours = declared.get(type);
        if (ours != null) {
            return ours.members().contains(member)
                    || ours.supertypes().stream()
                            .flatMap(this::types)
                            .anyMatch(supertype -> hasMember(supertype, member, visited));
        }
        return load(type)
                .map(loaded -> Stream.<Member>concat(
                                Arrays.stream(loaded.getMethods()), Arrays.stream(loaded.getFields()))
                        .anyMatch(found -> found.getName().equals(member)))
                .orElseGet(() -> imported.getOrDefault(type, Set.of()).contains(member));
    }

    /** Loads a type of the JDK, of a library or of the generated codecs. Other classes of ours may be leftovers of an earlier build. */
    private static Optional<Class<?>> load(String type) {
        Matcher parts = NAME.matcher(type);
        if (!parts.matches() || (type.startsWith("io.balsa.") && !type.startsWith("io.balsa.codec."))) {
            return Optional.empty();
        }
        String binaryName = parts.group(1) + parts.group(2) + parts.group(3).replace('.', '$');
        try {
            return Optional.of(Class.forName(binaryName, false, Declarations.class.getClassLoader()));
        } catch (ClassNotFoundException | NoClassDefFoundError e) {
            return Optional.empty();
        }
    }

    private void add(SourceFile source) {
        addPackage(source.packageName());
        Scanner scanner = new Scanner(source.isTest());
        scanner.scan(source.tree().getTypeDecls(), source.packageName());
        for (ImportTree line : source.tree().getImports()) {
            if (line.getQualifiedIdentifier() instanceof MemberSelectTree name) {
                String type = (line.isStatic() ? name.getExpression() : name).toString();
                Set<String> used = imported.computeIfAbsent(type, key -> new HashSet<>());
                used.addAll(line.isStatic() ? Set.of(name.getIdentifier().toString()) : scanner.used);
                index(type);
                if (type.startsWith("io.balsa.codec.")) {
                    addPackage("io.balsa.codec");
                }
            }
        }
    }

    private void addPackage(String name) {
        for (int end = name.length(); end > 0; end = name.lastIndexOf('.', end - 1)) {
            packages.add(name.substring(0, end));
        }
    }

    private void index(String type) {
        bySimpleName.computeIfAbsent(lastSegment(type), key -> new HashSet<>()).add(type);
    }

    private static String lastSegment(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    private static boolean endsWith(String qualified, String tail) {
        return ("." + qualified).endsWith("." + tail);
    }

    /** Visits one source. The parameter is the qualified name of the enclosing type or package. */
    private final class Scanner extends TreeScanner<Void, String> {
        private final Set<String> used = new HashSet<>();
        private final boolean isTest;

        Scanner(boolean isTest) {
            this.isTest = isTest;
        }

        @Override
        public Void visitClass(ClassTree type, String enclosing) {
            if (type.getSimpleName().isEmpty()) {
                return super.visitClass(type, enclosing);
            }
            String name = (enclosing.isEmpty() ? "" : enclosing + ".") + type.getSimpleName();
            Set<String> members = new HashSet<>();
            for (Tree member : type.getMembers()) {
                if (member instanceof MethodTree method) {
                    members.add(method.getName().toString());
                } else if (member instanceof VariableTree field) {
                    members.add(field.getName().toString());
                }
            }
            List<String> supertypes = new ArrayList<>(List.of("Object"));
            if (type.getKind() == Tree.Kind.ENUM) {
                members.add("values");
                supertypes.add("Enum");
            }
            Stream.<Tree>concat(Stream.ofNullable(type.getExtendsClause()), type.getImplementsClause().stream())
                    .forEach(supertype -> supertypes.add(supertype.toString().replaceFirst("<.*", "")));
            declared.put(name, new Declared(members, supertypes));
            index(name);
            return super.visitClass(type, name);
        }

        @Override
        public Void visitMemberSelect(MemberSelectTree select, String enclosing) {
            used.add(select.getIdentifier().toString());
            return super.visitMemberSelect(select, enclosing);
        }

        @Override
        public Void visitMemberReference(MemberReferenceTree reference, String enclosing) {
            used.add(reference.getName().toString());
            return super.visitMemberReference(reference, enclosing);
        }

        @Override
        public Void visitAnnotation(AnnotationTree annotation, String enclosing) {
            if (lastSegment(annotation.getAnnotationType().toString()).equals("Name")) {
                annotation.getArguments().forEach(this::addLoggerOrEvent);
            }
            return super.visitAnnotation(annotation, enclosing);
        }

        @Override
        public Void visitMethodInvocation(MethodInvocationTree call, String enclosing) {
            if (lastSegment(call.getMethodSelect().toString()).equals("getLogger")) {
                call.getArguments().forEach(this::addLoggerOrEvent);
            }
            return super.visitMethodInvocation(call, enclosing);
        }

        private void addLoggerOrEvent(Tree argument) {
            Tree value = argument instanceof AssignmentTree named ? named.getExpression() : argument;
            if (!isTest && value instanceof LiteralTree literal) {
                loggersAndEvents.add(Objects.toString(literal.getValue()));
            }
        }
    }
}
