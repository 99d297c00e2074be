package io.balsa.simulator.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PassedModelsTest {
    private final Path spec;
    private final Path released;
    private final Path records;
    private final Path model;

    PassedModelsTest(@TempDir Path directory) throws IOException {
        spec = write(directory.resolve("spec"));
        released = write(directory.resolve("released"));
        records = directory.resolve("records");
        model = spec.resolve("small.cfg");
    }

    private static Path write(Path root) throws IOException {
        Files.createDirectories(root);
        Files.writeString(root.resolve("small.cfg"), "CONSTANT N = 2");
        Files.writeString(root.resolve("Top.tla"), "EXTENDS Naturals,\n  Middle");
        Files.writeString(root.resolve("Middle.tla"), "B == INSTANCE Bottom");
        Files.writeString(root.resolve("Bottom.tla"), "Init == TRUE");
        Files.writeString(root.resolve("Other.tla"), "EXTENDS Top");
        return root;
    }

    @ParameterizedTest
    @CsvSource({"small.cfg, false", "Top.tla, false", "Middle.tla, false", "Bottom.tla, false", "Other.tla, true"})
    void aModelIsCheckedAgainWhenOneOfItsFilesChanges(String changed, boolean isSkipped) throws IOException {
        PassedModels byRelease = new PassedModels(spec, released, null);
        PassedModels byRecord = new PassedModels(spec, null, records);
        assertThat(byRelease.contains("Top", model)).isTrue();
        assertThat(byRecord.contains("Top", model)).isFalse();
        byRecord.add("Top", model);
        assertThat(byRecord.contains("Top", model)).isTrue();

        Files.writeString(spec.resolve(changed), Files.readString(spec.resolve(changed)) + " ");
        assertThat(byRelease.contains("Top", model)).isEqualTo(isSkipped);
        assertThat(byRecord.contains("Top", model)).isEqualTo(isSkipped);
    }

    @Test
    void aNewModelIsChecked() throws IOException {
        Path added = Files.copy(model, spec.resolve("added.cfg"));
        assertThat(new PassedModels(spec, released, records).contains("Top", added))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"\\* a remark, true", "\\* a remark *), false", "X == 1 \\* a remark, false"})
    void onlyALineOfCommentIsNoChange(String line, boolean isSkipped) throws IOException {
        Files.writeString(spec.resolve("Bottom.tla"), line + "\nInit == TRUE");

        assertThat(new PassedModels(spec, released, null).contains("Top", model))
                .isEqualTo(isSkipped);
    }
}
