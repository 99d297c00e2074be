package io.balsa.visualizer.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.Headers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The site answers its own page, and nobody else's. */
class SiteTest {
    private Site site;

    @BeforeEach
    void open() throws IOException {
        site = Site.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @AfterEach
    void close() {
        site.close();
    }

    /** As it comes over the wire: a client library would not send every header. */
    private String ask(String request, String headers, String body) throws IOException {
        String text = request + " HTTP/1.1\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n" + headers
                + "\r\n" + body;
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), site.port())) {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String host() {
        return "Host: 127.0.0.1:" + site.port() + "\r\n";
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/page.js", "/page.css", "/icon.svg", "/lessons", "/mistakes"})
    void servesWhatThePageNeeds(String path) throws IOException {
        assertThat(ask("GET " + path, host(), ""))
                .startsWith("HTTP/1.1 200")
                .containsIgnoringCase("content-security-policy: default-src 'none'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/..%2f..%2fpom.xml", "/Site.class", "/lessons/election.txt", "/nothing.js"})
    void servesNothingElse(String path) throws IOException {
        assertThat(ask("GET " + path, host(), "")).startsWith("HTTP/1.1 404");
    }

    @Test
    void refusesPagesOfOtherSites() throws IOException {
        String run = "cluster\nrun 1s\n";
        String own = host() + "Origin: http://127.0.0.1:" + site.port() + "\r\n";
        assertThat(ask("POST /film", own, run)).startsWith("HTTP/1.1 200").contains("is LEADER in term 1");
        assertThat(ask("POST /film", host() + "Origin: http://elsewhere.example\r\n", run))
                .startsWith("HTTP/1.1 403");
        assertThat(ask("POST /film", host() + "Origin: null\r\n", run)).startsWith("HTTP/1.1 403");
    }

    /** Another user of the machine can reach the port, but cannot read the data directories. */
    @Test
    void showsJournalsOnlyToWhoeverHasThePrintedLink() throws IOException {
        String otherKey = site.journalsRun();
        site.close();
        site = Site.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "{\"said\":\"a secret\"}");
        for (String guess : new String[] {"journals", "journals-", otherKey}) {
            assertThat(ask("POST /film", host(), guess))
                    .startsWith("HTTP/1.1 400")
                    .contains("open the link that balsa visualize has printed")
                    .doesNotContain("a secret", site.journalsRun());
        }
        assertThat(ask("POST /film", host(), site.journalsRun())).contains("a secret");
    }

    /** A name that somebody else made to lead to this machine. */
    @Test
    void refusesForeignNames() throws IOException {
        assertThat(ask("GET /", "Host: rebound.example\r\n", "")).startsWith("HTTP/1.1 403");
        assertThat(ask("GET /", "Host: localhost:" + site.port() + "\r\n", "")).startsWith("HTTP/1.1 200");
    }

    /** Numbers cannot be rebound; a name can, also where the site listens on all addresses. */
    @ParameterizedTest
    @CsvSource({
        "0.0.0.0, 192.0.2.7:8160, 200",
        "0.0.0.0, rebound.example, 403",
        "0.0.0.0, 192.0.2.7.rebound.example, 403",
        "::, [2001:db8::7]:8160, 200",
        "::, [::]:8160, 200",
        "::, rebound.example, 403",
        "localhost, LOCALHOST:8160, 200",
    })
    void isAskedByAddress(String address, String host, int status) throws IOException {
        site.close();
        try {
            site = Site.open(new InetSocketAddress(address, 0));
        } catch (SocketException e) {
            assumeTrue(!address.equals("::"), "this machine has no IPv6");
            throw e;
        }
        assertThat(ask("GET /", "Host: " + host + "\r\n", "")).startsWith("HTTP/1.1 " + status);
    }

    @Test
    void whoGaveTheSiteANameAsksByIt() {
        Visitors visitors = new Visitors("Host7.Example");
        assertThat(visitors.admit(Headers.of("Host", "host7.example:8160"))).isTrue();
        assertThat(visitors.admit(Headers.of("Host", "host8.example:8160"))).isFalse();
    }

    @Test
    void saysWhatIsWrongWithARequest() throws IOException {
        assertThat(ask("GET /film", host(), "")).startsWith("HTTP/1.1 405").contains("with POST");
        assertThat(ask("POST /film?from=x", host(), "cluster"))
                .startsWith("HTTP/1.1 400")
                .contains("not 'x'");
        assertThat(ask("POST /film?mistake=none", host(), "cluster"))
                .startsWith("HTTP/1.1 400")
                .contains("there is no mistake 'none'");
        assertThat(ask("POST /why?event=0&about=moon", host(), "cluster")).startsWith("HTTP/1.1 400");
    }

    @Tag("thorough")
    @Test
    void playsARunWithAMistakeInTheEngine() throws IOException {
        String run = "seed=1 nodes=3 safety-ms=3000; 0.000s isolate node=1";
        assertThat(ask("POST /film?mistake=quorum-off-by-one", host(), run)).contains("\"error\":\"MajorityElects: ");
        assertThat(ask("POST /film", host(), run)).contains("\"error\":\"\"");
    }
}
