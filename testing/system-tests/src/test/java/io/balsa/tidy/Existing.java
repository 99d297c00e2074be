package io.balsa.tidy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a page may name, because the repository has it. */
final class Existing {
    private static final Pattern WRITTEN_FILE = Pattern.compile("[\"/](\\w+\\.(md|html))\"");
    private static final Pattern TLA_DEFINITION = Pattern.compile("(?m)(?:^|MODULE )(\\w+)(?:\\(.*\\))? *(?:==|----)");
    private static final Pattern SCHEMA_DEFINITION =
            Pattern.compile("<(?:sbe:message|composite|enum|set) name=\"(\\w+)\"");
    private static final Pattern OPTION = Pattern.compile("(?<!\\S)--?[A-Za-z][a-z-]*");

    private final Declarations declarations = new Declarations(SourceFile.parse(Repository.javaSources()));
    private final Set<String> definitions = new HashSet<>();
    private final Set<String> writtenFiles = new HashSet<>();
    private final List<Path> files;
    private final Set<String> released;
    private final String launcher = Repository.read(Repository.ROOT.resolve("balsa"));

    Existing() {
        Path docs = Repository.ROOT.resolve("docs");
        Path architecture = Repository.ROOT.resolve("architecture");
        files = Stream.concat(
                        Stream.of(docs, architecture, Repository.ROOT.resolve("examples/starter")),
                        Repository.modules().stream()
                                .flatMap(module -> Stream.of("src", "conf").map(module::resolve)))
                .flatMap(folder -> Repository.filesUnder(folder, "").stream())
                .toList();
        released = Set.copyOf(
                Repository.read(docs.resolve("released-names.txt")).lines().toList());
        Repository.javaSources().forEach(source -> addAll(WRITTEN_FILE, source, writtenFiles));
        Repository.filesUnder(architecture, ".tla").forEach(spec -> addAll(TLA_DEFINITION, spec, definitions));
        addAll(SCHEMA_DEFINITION, Repository.ROOT.resolve("engine/src/main/sbe/balsa.xml"), definitions);
    }

    private static void addAll(Pattern pattern, Path file, Set<String> names) {
        pattern.matcher(Repository.read(file)).results().forEach(found -> names.add(found.group(1)));
    }

    /** A file or folder, named from the root, from the page, or by its name; or one that a program writes. */
    boolean isFile(Page page, String name) {
        return Files.exists(Repository.ROOT.resolve(name.replaceFirst("NAME\\..*", "")))
                || Files.exists(page.file().resolveSibling(name))
                || files.stream().anyMatch(file -> file.endsWith(Path.of(name).getFileName()))
                || writtenFiles.contains(name);
    }

    /**
     * A type or a member that the sources or the page's own examples declare, or a name that the wire schema or a TLA+ specification
     * defines.
     */
    boolean isCode(Page page, String name) {
        return declarations.hasTypeOrMember(name) || definitions.contains(name) || page.declares(name);
    }

    boolean isPackage(String name) {
        return declarations.hasPackage(name);
    }

    /** A configuration key or a section, with or without the beginning that a page leaves out. */
    boolean isKey(String name) {
        return released.stream()
                .filter(line -> line.startsWith("key "))
                .anyMatch(key -> (key.replace("key ", ".") + ".").contains("." + name + "."));
    }

    /** A command with its options, as the list of released names or the launcher has it. */
    boolean isCommand(String typed) {
        String command = Stream.of(typed.split(" "))
                .takeWhile(word -> word.matches("[a-z]+"))
                .limit(2)
                .collect(Collectors.joining(" ", "balsa ", ""))
                .strip();
        String known = released.contains("command " + command) ? command : command.replaceFirst("( \\w+) \\w+$", "$1");
        return released.contains("command " + known)
                ? OPTION.matcher(typed)
                        .results()
                        .allMatch(option -> released.contains("command " + known + " " + option.group()))
                : launcher.contains("./" + known);
    }
}
