package io.balsa.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Reason;
import io.balsa.codec.EntryType;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShapesTest {
    sealed interface Figure {}

    record Dot() implements Figure {}

    record Line(int length, List<String> labels) implements Figure {}

    enum Colour {
        RED,
        GREEN
    }

    private final Shapes shapes = new Shapes(List.of(Figure.class, Dot.class, Line.class, Colour.class));

    private String changeOf(Class<?> type, String released) {
        return String.join("\n", shapes.changesSince(List.of("shape " + type.getName() + " " + released)));
    }

    @Test
    void unchangedShapesPass() {
        assertThat(shapes.newSince(List.of())).hasSize(4);
        assertThat(shapes.changesSince(shapes.newSince(List.of()))).isEmpty();
    }

    @Test
    void aNewComponentIsReported() {
        assertThat(changeOf(Line.class, "record int length"))
                .contains("List<java.lang.String> labels", "internal record");
    }

    @Test
    void aNewOrMovedConstantIsReported() {
        assertThat(changeOf(Colour.class, "enum RED")).contains("RED, GREEN", "Restore the constants");
        assertThat(changeOf(Colour.class, "enum GREEN, RED")).contains("their order");
    }

    @Test
    void aNewSubtypeIsReported() {
        assertThat(changeOf(Figure.class, "sealed " + Dot.class.getName())).contains("$Line", "Restore the subtypes");
    }

    @Test
    void sealingAnInterfaceIsReported() {
        assertThat(changeOf(Figure.class, "extensible")).contains("neither final nor sealed");
    }

    @Test
    void theOpenEnumsHaveNoShape() {
        assertThat(new Shapes(List.of(Reason.class, EntryType.class)).newSince(List.of()))
                .isEmpty();
    }
}
