package io.balsa.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** Compiles texts against the classes of this build. */
public final class Javac {
    static final Pattern TYPE =
            Pattern.compile("(?m)^(?:public |final |abstract |sealed )*(?:class|record|interface|enum) (\\w+)");

    private Javac() {}

    /** Fails with the compiler's messages. @return the folder, which then has the classes */
    public static Path compile(Path folder, List<String> sources) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "-proc:none", "-nowarn", "-d", folder.toString(), "-cp", System.getProperty("java.class.path")));
        for (String source : sources) {
            Matcher type = TYPE.matcher(source);
            Path own = Files.createDirectories(folder.resolve("source-" + arguments.size()));
            Path file = own.resolve((type.find() ? type.group(1) : "package-info") + ".java");
            arguments.add(Files.writeString(file, source).toString());
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int code = ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new));
        assertThat(code).as(() -> errors.toString(StandardCharsets.UTF_8)).isZero();
        return folder;
    }
}
