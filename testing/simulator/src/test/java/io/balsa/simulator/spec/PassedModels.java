package io.balsa.simulator.spec;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The models that TLC need not check again, because their configuration and all their modules are the same as when they passed.
 *
 * @param spec the specification that is checked
 * @param released the specification of a release, all of whose models passed; null for none
 * @param records where a file is kept for each model that passes; null to keep none
 */
record PassedModels(
        Path spec, @Nullable Path released, @Nullable Path records) {
    /** Any word may name a module, so a name in a comment only causes a needless check. */
    private static final Pattern WORD = Pattern.compile("\\w+");

    /** A line that is only a comment. One with a further asterisk counts, because it may open or close a block comment. */
    private static final Pattern COMMENT_LINE = Pattern.compile("(?m)^ *\\\\\\*[^*\n]*\n");

    /** As {@code spec.released} and {@code spec.passed} say. Without them, every model is checked. */
    static PassedModels ofProperties() {
        return new PassedModels(Tlc.SPEC, path("spec.released"), path("spec.passed"));
    }

    private static @Nullable Path path(String property) {
        String value = System.getProperty(property);
        return value == null ? null : Path.of(value);
    }

    boolean contains(String module, Path configuration) throws IOException {
        String fingerprint = fingerprint(spec, module, configuration);
        return (records != null && Files.exists(records.resolve(fingerprint)))
                || (released != null && fingerprint.equals(fingerprint(released, module, configuration)));
    }

    void add(String module, Path configuration) throws IOException {
        if (records != null) {
            Path record = Files.createDirectories(records).resolve(fingerprint(spec, module, configuration));
            Files.writeString(record, spec.relativize(configuration) + "\n");
        }
    }

    private String fingerprint(Path root, String module, Path configuration) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        String name = spec.relativize(configuration).toString();
        texts.put(name, Files.exists(root.resolve(name)) ? Files.readString(root.resolve(name)) : "");
        addModule(root, module, texts);
        return UUID.nameUUIDFromBytes(texts.toString().getBytes(UTF_8)).toString();
    }

    private static void addModule(Path root, String module, Map<String, String> texts) throws IOException {
        Path file = root.resolve(module + ".tla");
        if (!texts.containsKey(module) && Files.exists(file)) {
            String text = COMMENT_LINE.matcher(Files.readString(file)).replaceAll("");
            texts.put(module, text);
            for (Matcher word = WORD.matcher(text); word.find(); ) {
                addModule(root, word.group(), texts);
            }
        }
    }
}
