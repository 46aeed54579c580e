package dev.reknit.spring.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpServersTest {
    @ParameterizedTest
    @CsvSource({
        "https://shop.example, shop.example, shop.example",
        "http://stock_service:8080/items?from=a@b, stock_service:8080, stock_service",
        "http://ann:se@cret@shop.example:81#top, shop.example:81, shop.example",
        "http://shop.example?to=//other, shop.example, shop.example",
        "http://[::1]:8080/, [::1]:8080, [::1]",
        "http://[::1], [::1], [::1]",
        "//shop.example/items, shop.example, shop.example",
        "/items?next=http://other, local, local",
        "items, local, local"
    })
    void server_isTheHostAndPortWithoutCredentials(String url, String server, String host) {
        assertThat(HttpServers.hostAndPort(url)).isEqualTo(server);
        assertThat(HttpServers.withoutPort(server)).isEqualTo(host);
    }
}
