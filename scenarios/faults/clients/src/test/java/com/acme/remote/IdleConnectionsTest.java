package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.acme.remote.CountingServer.Behavior;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.util.EnumMap;
import java.util.Map;
import okhttp3.ResponseBody;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The clients of {@code docs/reference/http-client.md} do not send a POST on a connection that the server has closed. */
@Tag("integration")
class IdleConnectionsTest {
    @Test
    void postAfterTheServerHasClosedTheIdleConnection_isExecuted() throws Exception {
        Map<Library, CountingServer> servers = new EnumMap<>(Library.class);
        try {
            for (Library each : Library.values()) {
                servers.put(each, new CountingServer(Behavior.CLOSES_IDLE));
            }
            // Each client in turn, because some notice a closed connection by themselves after a longer pause.
            for (Map.Entry<Library, CountingServer> each : servers.entrySet()) {
                CountingServer server = each.getValue();
                Client client = each.getKey().clients.apply(server.uri);
                read(client.post());
                Eventually.holds(() -> server.openConnections.get() == 0);
                assertThatCode(() -> read(client.post()))
                        .as(each.getKey().title)
                        .doesNotThrowAnyException();
                assertThat(server.executions).as(each.getKey().title).hasValue(2);
            }
        } finally {
            for (CountingServer each : servers.values()) {
                each.close();
            }
        }
    }

    /** Reads the body, so that the client keeps the connection. */
    private static void read(Object result) throws Exception {
        if (result instanceof HttpResponse<?> response && response.body() instanceof InputStream body) {
            body.readAllBytes();
        } else if (result instanceof okhttp3.Response response) {
            response.body().bytes();
        } else if (result instanceof retrofit2.Response<?> response && response.body() instanceof ResponseBody body) {
            body.bytes();
        } else if (result instanceof ClassicHttpResponse response) {
            EntityUtils.consume(response.getEntity());
        }
    }
}
