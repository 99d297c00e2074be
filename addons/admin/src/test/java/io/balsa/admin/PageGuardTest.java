package io.balsa.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may ask the admin port. */
class PageGuardTest {
    private final PageGuard guard = new PageGuard(List.of("node1.example"));

    private static Headers of(String... namesAndValues) {
        Headers headers = new Headers();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            headers.add(namesAndValues[i], namesAndValues[i + 1]);
        }
        return headers;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"127.0.0.1:9187", "localhost:9187", "LOCALHOST", "[::1]:9187", "10.0.0.1", "node1.example:80"})
    void addressesAndListedNamesAreAnswered(String host) {
        assertThat(guard.objection(of("Host", host))).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"page.example:9187", "127.0.0.1.page.example", "node1.example.page.example", ""})
    void otherNamesAreNot(String host) {
        assertThat(guard.objection(of("Host", host))).contains("balsa.admin.names");
    }

    @ParameterizedTest
    @CsvSource({
        "Origin, http://page.example",
        "Origin, null",
        "Sec-Fetch-Site, cross-site",
        "Sec-Fetch-Site, same-site",
    })
    void pagesOfOtherSitesAreNot(String header, String value) {
        assertThat(guard.objection(of("Host", "127.0.0.1:9187", header, value))).contains("cross-site");
    }

    @Test
    void whoTypesTheAddressOrIsNoBrowserIs() {
        assertThat(guard.objection(of("Host", "127.0.0.1:9187", "Sec-Fetch-Site", "none")))
                .isNull();
        assertThat(guard.objection(of("Host", "127.0.0.1:9187", "Origin", "http://127.0.0.1:9187")))
                .isNull();
        assertThat(guard.objection(new Headers())).isNull();
    }
}
