package io.balsa.redis.resp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RealTest {
    @ParameterizedTest
    @CsvSource({
        "3.0, 3",
        "-0.5, -0.5",
        ".5, 0.5",
        "5., 5",
        "0.1, 0.1",
        "1e3, 1000",
        "1e17, 100000000000000000",
        "1e20, 1e+20",
        "1e-5, 0.00001",
        "1e-7, 1e-7",
        "1.5e-10, 1.5e-10",
        "12345678901234567890, 12345678901234567000",
        "-0, -0",
        "INF, inf",
        "-infinity, -inf",
        "0x10, 16",
        "0x.8p1, 1",
        "0.3333333333333333, 0.3333333333333333"
    })
    void numbersAreWrittenAsRedisDoes(String text, String written) {
        Double number = Real.parse(text);
        assertThat(number).isNotNull();
        assertThat(Real.format(number)).isEqualTo(written);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x", "nan", "1d", "1 ", " 1", "1e400", "1e", "0x", "--1", "."})
    void whatIsNoNumberIsRefused(String text) {
        assertThat(Real.parse(text)).isNull();
    }

    @Test
    void whatIsWrittenReadsAsTheSameNumber() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            double number = Double.longBitsToDouble(random.nextLong());
            if (Double.isFinite(number)) {
                assertThat(Real.parse(Real.format(number))).isEqualTo(number);
            }
        }
    }
}
