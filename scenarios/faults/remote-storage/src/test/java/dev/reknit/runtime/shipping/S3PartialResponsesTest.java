package dev.reknit.runtime.shipping;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A partial response must not pass for a lost or damaged object, because that leads to deletions. */
@Timeout(120)
class S3PartialResponsesTest {
    private ServerSocket server;
    private Site site;

    /** Maps a request line to the response after its status line. */
    private volatile UnaryOperator<String> responses;

    @BeforeEach
    void start() throws IOException {
        server = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));
        new Thread(this::serve).start();
        site = Site.at(
                "s3://sites/shop?endpoint=http://127.0.0.1:" + server.getLocalPort()
                        + "&region=us-east-1&credentialsProvider=" + S3SiteTest.StubProvider.class.getName(),
                null);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        site.close();
    }

    private void serve() {
        while (!server.isClosed()) {
            try (Socket client = server.accept()) {
                String request = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))
                        .lines()
                        .takeWhile(each -> !each.isEmpty())
                        .toList()
                        .get(0);
                client.getOutputStream()
                        .write(("HTTP/1.1 200 OK\r\nConnection: close\r\n" + responses.apply(request)).getBytes(UTF_8));
            } catch (IOException closed) {
                // By the client, or at the end of the test.
            }
        }
    }

    private static String body(String text) {
        return "Content-Length: " + text.length() + "\r\n\r\n" + text;
    }

    private static String page(String name, boolean isTruncated, String more) {
        return body("<ListBucketResult><IsTruncated>" + isTruncated + "</IsTruncated>" + more + "<Contents><Key>shop/"
                + name + "</Key><Size>1</Size></Contents></ListBucketResult>");
    }

    @Test
    void truncatedListing_isContinuedByItsToken() throws IOException {
        responses = request -> request.contains("continuation-token=next")
                ? page("b", false, "")
                : page("a", true, "<NextContinuationToken>next</NextContinuationToken>");

        assertThat(site.list()).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void truncatedListingWithoutAToken_fails() {
        responses = request -> page("a", true, "");

        assertThatThrownBy(site::list).isInstanceOf(IOException.class).hasMessageContaining("ListObjectsV2");
    }

    @Test
    void connectionClosedWithinAnObject_fails() {
        responses = request -> body("first second").replace(" second", "");

        assertThatThrownBy(() -> site.read("a")).isInstanceOf(IOException.class);
    }

    @Test
    void ignoredRange_isCutFromTheWholeObject() throws IOException {
        responses = request -> body("0123456789");

        assertThat(site.readRange("a", 2, 3)).asString(UTF_8).isEqualTo("234");
        assertThat(site.readRange("a", 8, 20)).asString(UTF_8).isEqualTo("89");
    }
}
