package io.balsa.tidy;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.util.TreeScanner;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the classes of a package that all depend on each other, directly or through others, so that none can be understood alone. A nested
 * class counts as part of its file. Comments and tests do not count.
 */
final class ClassCycles {
    private ClassCycles() {}

    /** The largest cycle of each package that has one, by module and package, as in {@code engine io.balsa.internal.core}. */
    static Map<String, Set<String>> largest(List<SourceFile> sources) {
        Map<String, Map<String, Set<String>>> packages = new TreeMap<>();
        for (SourceFile source : sources) {
            if (!source.isTest()) {
                packages.computeIfAbsent(source.module() + " " + source.packageName(), _ -> new TreeMap<>())
                        .put(source.path().replaceAll(".*/|\\.java", ""), namesIn(source));
            }
        }
        Map<String, Set<String>> cycles = new TreeMap<>();
        packages.forEach((name, uses) -> {
            for (String type : uses.keySet()) {
                Set<String> cycle = new TreeSet<>(PackageCircles.reachable(uses, type));
                cycle.removeIf(other -> !PackageCircles.reachable(uses, other).contains(type));
                if (cycle.size() > cycles.getOrDefault(name, Set.of(type)).size()) {
                    cycles.put(name, cycle);
                }
            }
        });
        return cycles;
    }

    /** The names that may refer to other classes of the package. An import or a nested class hides such a class. */
    private static Set<String> namesIn(SourceFile source) {
        Set<String> names = new HashSet<>();
        Set<String> hidden = new HashSet<>();
        source.tree().getImports().forEach(line -> {
            String name = line.getQualifiedIdentifier().toString();
            if (name.matches(source.packageName() + "\\.[A-Z].*")) {
                names.add(name.substring(source.packageName().length() + 1).replaceFirst("\\..*", ""));
            }
            hidden.add(name.replaceFirst(".*\\.", ""));
        });
        new TreeScanner<Void, Void>() {
            @Override
            public Void visitClass(ClassTree type, Void unused) {
                hidden.add(type.getSimpleName().toString());
                return super.visitClass(type, null);
            }

            @Override
            public Void visitIdentifier(IdentifierTree identifier, Void unused) {
                names.add(identifier.getName().toString());
                return null;
            }
        }.scan(source.tree().getTypeDecls(), null);
        names.removeIf(name -> hidden.contains(name) || !Character.isUpperCase(name.charAt(0)));
        return names;
    }
}
