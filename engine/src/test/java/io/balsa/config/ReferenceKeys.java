package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Every module with keys of its own extends this; it looks at whatever is on the module's class path. */
public abstract class ReferenceKeys {
    /** A text that sets every key without a default. */
    protected String required() {
        return Configs.MINIMAL;
    }

    @Test
    void everyKeyOfTheReferenceIsReadAndEveryKeyReadIsInTheReference() {
        ConfigFile input = ConfigFile.text(required(), "n.conf");
        Schema schema = Schema.CLASS_PATH;
        Reading reading = new Reading(input, schema, input.over(schema.unresolved()));
        assertThat(reading.asked())
                .containsExactlyInAnyOrderElementsOf(schema.known().keys());
    }
}
