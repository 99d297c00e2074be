package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.balsa.harness.Program;
import io.balsa.journal.errors.DiskShortage;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The C library describes an error in the language of the process. */
class TranslatedErrorsTest {
    @Tag("thorough")
    @Test
    @EnabledOnOs(OS.LINUX)
    void aFullDiskIsRecognizedInFrench() {
        String output = Program.java(TranslatedErrorsTest.class)
                .env("LC_ALL", "C.UTF-8")
                .env("LANGUAGE", "fr")
                .run(0);

        assumeFalse(output.contains("No space left"), "the C library has no translations here");
        assertThat(output).contains("shortage: SPACE");
    }

    public static void main(String[] args) {
        try (OutputStream full = new FileOutputStream("/dev/full")) {
            full.write(1);
        } catch (IOException e) {
            IO.println(e.getMessage() + ", shortage: " + DiskShortage.of(e, Path.of("/dev")));
        }
    }
}
