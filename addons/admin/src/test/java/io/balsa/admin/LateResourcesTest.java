package io.balsa.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.balsa.config.BalsaConfig;
import java.net.BindException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This module's class path has neither Balsa's journal and transport nor the Redis server, so their keys are unknown. */
class LateResourcesTest {
    private final BalsaConfig config = BalsaConfig.parse("""
        balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:9101" }] }
        balsa.node.id = 1
        """, "test");

    @Test
    void aPortInUseIsTemporary() {
        assertThat(LateResources.isTemporary(new BindException(), config)).isTrue();
    }

    @Test
    void aMissingFileIsTemporary(@TempDir Path folder) {
        Exception missing = new NoSuchFileException(folder.resolve("key").toString());
        assertThat(LateResources.isTemporary(missing, config)).isTrue();
    }

    @Test
    void anAddressIsAccepted() {
        assertThatNoException().isThrownBy(() -> LateResources.awaitAddress(config, "key", "127.0.0.1"));
    }
}
