package io.balsa.typed.internal.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.typed.internal.schema.Definition.Member;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The text of a schema, as the log, snapshots and schema files hold it: a paragraph of settings, and one paragraph for each definition.
 * Words are separated by spaces, so names and defaults are URL-encoded.
 */
public final class SchemaText {
    private static final String HEADER = "balsa-schema 1";
    private static final String CUSTOM = "custom";
    private static final String REMOVED = "removed";
    private static final String REVISION = "state-revision";
    private static final String REPLY_ORDER = "reply-order kept";
    private static final String REPLY_MARKS = "reply-comparators marked";
    private static final Pattern DEFINITION = Pattern.compile("(record|sealed|enum) .+");
    private static final Pattern MEMBER = Pattern.compile("[\\w.*+%-]+( \\S+( default=\\S*)?)?");

    private SchemaText() {}

    public static String print(Schema schema) {
        StringJoiner text = new StringJoiner("\n", "", "\n")
                .add(HEADER)
                .add("formats " + String.join(" ", schema.formats()))
                .add("max-depth " + schema.limits().maxDepth())
                .add("max-digits " + schema.limits().maxDigits())
                .add("breaking-change " + schema.breakingChange());
        if (schema.stateRevision() > 1) {
            text.add(REVISION + " " + schema.stateRevision());
        }
        if (schema.keepsReplyOrder()) {
            text.add(REPLY_ORDER);
        }
        if (schema.marksReplyOrder()) {
            text.add(REPLY_MARKS);
        }
        schema.roots().forEach((root, shape) -> text.add(word(root) + " " + print(shape)));
        schema.definitions().forEach((name, definition) -> {
            text.add("")
                    .add(word(definition.kind()) + " " + escape(name) + (definition.isCustom() ? " " + CUSTOM : ""));
            definition.members().forEach(member -> text.add("  " + print(member)));
            definition.removed().forEach(removed -> text.add("  " + escape(removed) + " " + REMOVED));
        });
        return text.toString();
    }

    private static String print(Member member) {
        return escape(member.name())
                + (member.shape() == null ? "" : " " + print(member.valueShape()))
                + (member.defaultValue() == null ? "" : " default=" + escape(member.defaultValue()));
    }

    static String print(Shape shape) {
        return switch (shape) {
            case Scalar scalar -> word(scalar);
            case Shape.Named named -> escape(named.name());
            case Shape.Generic generic ->
                generic.arguments().stream()
                        .map(SchemaText::print)
                        .collect(Collectors.joining(",", word(generic.kind()) + "<", ">"));
        };
    }

    /** Whether a definition cannot have this name. */
    public static boolean isReserved(String name) {
        return name.equals(REMOVED) || find(Scalar.values(), name).isPresent();
    }

    /** @throws IllegalArgumentException if the text is not a schema that this release knows */
    public static Schema parse(String text) {
        List<List<String>> paragraphs = paragraphs(text);
        try {
            if (!paragraphs.getFirst().getFirst().equals(HEADER)) {
                throw new IllegalArgumentException("its first line is not " + HEADER);
            }
            Schema schema = parse(paragraphs.getFirst(), paragraphs.subList(1, paragraphs.size()));
            // Throws for a type without a definition.
            schema.roots().keySet().forEach(root -> Compatibility.compare(schema, schema, root));
            return schema;
        } catch (IllegalArgumentException | IndexOutOfBoundsException | NoSuchElementException e) {
            throw new IllegalArgumentException("the schema is malformed, or from a newer release of Balsa: " + e, e);
        }
    }

    /** Ignores the white space that an editor may add or remove. A component can be named {@code record}, so some layout must remain. */
    private static List<List<String>> paragraphs(String text) {
        List<String> lines = text.replaceAll("\\h", " ")
                .stripTrailing()
                .stripIndent()
                .lines()
                .toList();
        boolean hasIndentation = lines.stream().anyMatch(line -> line.startsWith(" "));
        List<List<String>> paragraphs = new ArrayList<>();
        boolean followsBlank = false;
        for (String line : lines) {
            if (!line.isBlank()) {
                if (paragraphs.isEmpty() || (DEFINITION.matcher(line).matches() && (hasIndentation || followsBlank))) {
                    paragraphs.add(new ArrayList<>());
                }
                paragraphs.getLast().add(line.strip().replaceAll(" +", " "));
            }
            followsBlank = line.isBlank();
        }
        return paragraphs;
    }

    private static Schema parse(List<String> settings, List<List<String>> paragraphs) {
        Map<Schema.Root, Shape> roots = new EnumMap<>(Schema.Root.class);
        for (Schema.Root root : Schema.Root.values()) {
            if (root != Schema.Root.EVENTS || hasSetting(settings, word(root))) {
                roots.put(root, parseShape(setting(settings, word(root))));
            }
        }
        Map<String, Definition> definitions = new LinkedHashMap<>();
        paragraphs.forEach(
                lines -> definitions.put(unescape(words(lines.getFirst()).get(1)), parseDefinition(lines)));
        return new Schema(
                words(setting(settings, "formats")),
                new Limits(
                        Integer.parseInt(setting(settings, "max-depth")),
                        Integer.parseInt(setting(settings, "max-digits"))),
                Integer.parseInt(setting(settings, "breaking-change")),
                hasSetting(settings, REVISION) ? Integer.parseInt(setting(settings, REVISION)) : 1,
                settings.contains(REPLY_ORDER),
                settings.contains(REPLY_MARKS),
                roots,
                definitions);
    }

    private static boolean hasSetting(List<String> lines, String name) {
        return lines.stream().anyMatch(line -> line.startsWith(name + " "));
    }

    private static String setting(List<String> lines, String name) {
        return lines.stream()
                .filter(line -> line.startsWith(name + " "))
                .findFirst()
                .orElseThrow(() -> new NoSuchElementException(name))
                .substring(name.length() + 1);
    }

    private static Definition parseDefinition(List<String> lines) {
        List<Member> members = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            if (!MEMBER.matcher(line).matches()) {
                throw new IllegalArgumentException("unexpected line: " + line);
            }
            List<String> words = words(line);
            String name = unescape(words.getFirst());
            if (words.size() == 1) {
                members.add(new Member(name, null, null));
            } else if (words.get(1).equals(REMOVED)) {
                removed.add(name);
            } else {
                String value = words.size() == 2 ? null : unescape(words.get(2).substring("default=".length()));
                members.add(new Member(name, parseShape(words.get(1)), value));
            }
        }
        List<String> head = words(lines.getFirst());
        return new Definition(
                find(Definition.Kind.values(), head.getFirst()).orElseThrow(), head.size() > 2, members, removed);
    }

    private static Shape parseShape(String text) {
        int open = text.indexOf('<');
        if (open < 0) {
            return find(Scalar.values(), text).map(Shape.class::cast).orElseGet(() -> new Shape.Named(unescape(text)));
        }
        Shape.Kind kind = find(Shape.Kind.values(), text.substring(0, open)).orElseThrow();
        // A key is never a container, so the first comma ends it.
        String[] arguments = text.substring(open + 1, text.length() - 1).split(",", kind.isMap() ? 2 : 1);
        return new Shape.Generic(
                kind, Arrays.stream(arguments).map(SchemaText::parseShape).toList());
    }

    private static List<String> words(String line) {
        return List.of(line.strip().split(" ", -1));
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static <E extends Enum<E>> Optional<E> find(E[] constants, String word) {
        return Arrays.stream(constants)
                .filter(constant -> word(constant).equals(word))
                .findFirst();
    }

    private static String escape(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    private static String unescape(String word) {
        return URLDecoder.decode(word, UTF_8);
    }
}
