package io.balsa.visualizer.recording;

import java.math.BigDecimal;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/** The JSON values that recordings share. A finished event is kept as text, which takes far less memory than its tree. */
final class Json {
    private static final long US = 1_000;
    private static final int MICROSECOND_DIGITS = 6;

    private Json() {}

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    static ArrayNode array() {
        return JsonNodeFactory.instance.arrayNode();
    }

    /** An array of numbers or strings. */
    static JsonNode array(List<?> values) {
        return JsonMapper.shared().valueToTree(values);
    }

    /** An array of values that are JSON text already, one a line. */
    static RawValue lines(List<String> values) {
        return new RawValue("[" + String.join(",\n", values) + "]");
    }

    /** A time in seconds, to the microsecond. */
    static BigDecimal seconds(long ns) {
        return BigDecimal.valueOf(ns / US, MICROSECOND_DIGITS);
    }
}
