package io.balsa.tidy;

import com.sun.source.tree.ImportTree;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Packages import one way: of two, at most one sees the other, directly or through others. Tests see what they like. */
final class PackageCircles {
    /** Released beside the ports of their package, which the packages that they open implement. */
    private static final Set<String> ENTRIES = Set.of(
            "journal/src/main/java/io/balsa/journal/ChronicleJournal.java",
            "journal/src/main/java/io/balsa/journal/JournalDump.java");

    private final Map<String, Set<String>> imported = new HashMap<>();

    private PackageCircles(List<SourceFile> sources) {
        sources.forEach(source -> imported.put(source.packageName(), new TreeSet<>()));
        for (SourceFile source : sources) {
            imported.computeIfAbsent(source.packageName(), name -> new TreeSet<>())
                    .addAll(importsOf(source));
        }
    }

    static void check(List<SourceFile> all, List<Violation> violations) {
        List<SourceFile> sources = all.stream()
                .filter(source -> !source.isTest() && !ENTRIES.contains(source.path()))
                .toList();
        PackageCircles packages = new PackageCircles(sources);
        for (SourceFile source : sources) {
            for (String other : packages.importsOf(source)) {
                if (reachable(packages.imported, other).contains(source.packageName())) {
                    String advice = "that package sees " + source.packageName() + " already: move what both need";
                    violations.add(new Violation("package-circle", source.path(), 1, other, advice));
                }
            }
        }
    }

    private Set<String> importsOf(SourceFile source) {
        Set<String> packages = new TreeSet<>();
        for (ImportTree one : source.tree().getImports()) {
            // Names of packages are lower case, those of classes are not.
            String name = one.getQualifiedIdentifier().toString().replaceFirst("\\.[A-Z*].*", "");
            if (imported.containsKey(name) && !name.equals(source.packageName())) {
                packages.add(name);
            }
        }
        return packages;
    }

    /** The nodes of a graph that paths from that one lead to, and itself. */
    static Set<String> reachable(Map<String, Set<String>> edges, String from) {
        Set<String> seen = new HashSet<>(Set.of(from));
        Deque<String> open = new ArrayDeque<>(seen);
        while (!open.isEmpty()) {
            for (String next : edges.getOrDefault(open.pop(), Set.of())) {
                if (edges.containsKey(next) && seen.add(next)) {
                    open.push(next);
                }
            }
        }
        return seen;
    }
}
