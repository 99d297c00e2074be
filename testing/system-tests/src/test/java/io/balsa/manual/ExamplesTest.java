package io.balsa.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every Java example of the README and of docs/ compiles. */
class ExamplesTest {
    @Test
    void everyExampleCompiles(@TempDir Path folder) throws IOException {
        List<String> sources = Manual.TODAY.examples();
        assertThat(sources).hasSizeGreaterThan(5);
        Javac.compile(folder, sources);
    }
}
