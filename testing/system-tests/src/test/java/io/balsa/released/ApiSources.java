package io.balsa.released;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** The source files that the root pom passes to Javadoc, and the declarations that {@code @hidden} marks as internal. */
final class ApiSources {
    private static final List<String> MODULES = List.of(
            "engine", "journal", "transport-aeron", "testing/simulator", "addons/typed", "addons/admin", "addons/jdbc");
    private static final Pattern INCLUDE = Pattern.compile("<sourceFileInclude>(.*?)<");
    private static final Pattern MARK = Pattern.compile("^\\s*@hidden\\b", Pattern.MULTILINE);

    private final Set<String> included = new TreeSet<>();
    private final Set<String> ofEngine = new HashSet<>();
    private final Set<String> marked = new HashSet<>();

    ApiSources(Path root) throws IOException {
        List<PathMatcher> includes = INCLUDE.matcher(Files.readString(root.resolve("pom.xml")))
                .results()
                .map(include -> root.getFileSystem().getPathMatcher("glob:" + include.group(1)))
                .toList();
        List<Path> withMarks = new ArrayList<>();
        for (String module : MODULES) {
            Path sources = root.resolve(module).resolve("src/main/java");
            for (Path file : classFiles(sources)) {
                Path relative = sources.relativize(file);
                String name = relative.toString().replace(".java", "").replace('/', '.');
                if (includes.stream().anyMatch(include -> include.matches(relative))) {
                    included.add(name);
                }
                if (module.equals("engine")) {
                    ofEngine.add(name);
                }
                if (Files.readString(file).contains("@hidden")) {
                    withMarks.add(file);
                }
            }
        }
        readMarks(withMarks);
    }

    /** The top-level types whose files Javadoc reads, public or not. */
    Set<String> included() {
        return included;
    }

    boolean isOfEngine(Class<?> type) {
        return ofEngine.contains(type.getNestHost().getName());
    }

    boolean isMarked(Class<?> type) {
        return marked.contains(type.getName());
    }

    /** Whether the type, or one that encloses it, is marked. */
    boolean isInternal(Class<?> type) {
        Class<?> outer = type.getDeclaringClass();
        return isMarked(type) || (outer != null && isInternal(outer));
    }

    boolean isInternal(Member member) {
        String key = member instanceof Constructor<?> ? "<init>" : member.getName();
        if (member instanceof Executable callable) {
            key += parameters(Arrays.stream(callable.getParameterTypes()).map(Class::getSimpleName));
        }
        return marked.contains(member.getDeclaringClass().getName() + "#" + key);
    }

    private static List<Path> classFiles(Path sources) throws IOException {
        try (Stream<Path> files = Files.walk(sources)) {
            return files.filter(file -> file.toString().endsWith(".java") && !file.endsWith("package-info.java"))
                    .toList();
        }
    }

    private void readMarks(List<Path> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            for (CompilationUnitTree unit : task.parse()) {
                for (Tree type : unit.getTypeDecls()) {
                    readMarks(Trees.instance(task), TreePath.getPath(unit, type), unit.getPackageName() + ".");
                }
            }
        }
    }

    private void readMarks(Trees trees, TreePath path, String prefix) {
        String key = prefix + nameOf(path.getLeaf());
        String comment = trees.getDocComment(path);
        if (comment != null && MARK.matcher(comment).find()) {
            marked.add(key);
        }
        if (path.getLeaf() instanceof ClassTree type) {
            for (Tree member : type.getMembers()) {
                readMarks(trees, new TreePath(path, member), key + (member instanceof ClassTree ? "$" : "#"));
            }
        }
    }

    private static String nameOf(Tree declaration) {
        return switch (declaration) {
            case ClassTree type -> type.getSimpleName().toString();
            case VariableTree field -> field.getName().toString();
            case MethodTree method ->
                method.getName() + parameters(method.getParameters().stream().map(ApiSources::simpleType));
            default -> "";
        };
    }

    /** Without type arguments, annotations and qualifiers, as {@link Class#getSimpleName} has it. */
    private static String simpleType(VariableTree parameter) {
        return parameter.getType().toString().replaceAll("<.*>|@\\w+|\\w+\\.|\\s", "");
    }

    private static String parameters(Stream<String> types) {
        return types.collect(Collectors.joining(",", "(", ")"));
    }
}
