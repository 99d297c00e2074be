package io.balsa.internal.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class LibrariesTest {
    @Test
    void theVersionsAreThoseOfTheBuild() throws IOException {
        String pom = Files.readString(Path.of(System.getProperty("repository.root"), "pom.xml"));

        assertThat(Libraries.ALL)
                .allSatisfy(library -> assertThat(pom)
                        .containsIgnoringCase("<" + library.artifact().replaceAll(".*:|-all", "") + ".version>"
                                + library.version() + "<"));
    }

    @Test
    void aStartNamesTheLibraryThatOwnsAMissingMethod() {
        Error missing = new NoSuchMethodError("'io.aeron.Image org.agrona.Some.method(io.aeron.Aeron)'");
        RaftClient.Builder builder = RaftClient.builder(List.of("127.0.0.1:1"))
                .cluster("test")
                .transport(() -> {
                    throw missing;
                });

        assertThatIllegalStateException()
                .isThrownBy(builder::start)
                .withMessageStartingWith("Balsa needs org.agrona:agrona:");
        assertThatIllegalStateException()
                .isThrownBy(() -> RaftHostClient.start(builder))
                .withCause(missing);
    }

    @Test
    void aWrappedErrorIsFound() {
        assertThatIllegalStateException()
                .isThrownBy(() -> Libraries.explaining(() -> {
                    throw new CompletionException(new NoClassDefFoundError("io/aeron/driver/Configuration"));
                }))
                .withMessageStartingWith("Balsa needs io.aeron:aeron-all:");
    }

    @Test
    void anErrorOfTheApplicationIsLeftAlone() {
        Error own = new NoSuchMethodError("'void com.example.Book.add(org.agrona.DirectBuffer)'");

        assertThatThrownBy(() -> Libraries.explaining(() -> {
                    throw own;
                }))
                .isSameAs(own);
    }
}
