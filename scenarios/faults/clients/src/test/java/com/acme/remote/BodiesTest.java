package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.preset.Resilient;
import dev.reknit.testkit.ReknitTest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.file.Path;
import okhttp3.MediaType;
import okhttp3.MultipartBody;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSink;
import org.apache.hc.client5.http.classic.methods.HttpPut;
import org.apache.hc.client5.http.impl.classic.BasicHttpClientResponseHandler;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.core5.http.io.entity.InputStreamEntity;
import org.apache.hc.core5.http.io.entity.StringEntity;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A request is not repeated if its body is used up, or if its failed response has been written to a file. */
@ReknitTest
@Tag("integration")
class BodiesTest {
    private final Backend backend = new Backend();
    private final Sender sender = new Sender();

    @Resilient
    static class Sender {
        Response send(OkHttpClient client, Request request) throws IOException {
            return client.newCall(request).execute();
        }

        String send(CloseableHttpClient client, HttpPut request) throws IOException {
            return client.execute(request, new BasicHttpClientResponseHandler());
        }

        <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler) throws Exception {
            return Backend.CLIENT.send(request, handler);
        }
    }

    @AfterEach
    void stop() {
        backend.close();
    }

    @ParameterizedTest
    @CsvSource({"true,false,503", "true,true,503", "false,false,200", "false,true,200"})
    void okHttpBody_isSentAgainUnlessItIsOneShot(boolean isOneShot, boolean isPart, int status) throws IOException {
        RequestBody body = new RequestBody() {
            @Override
            public @Nullable MediaType contentType() {
                return null;
            }

            @Override
            public boolean isOneShot() {
                return isOneShot;
            }

            @Override
            public void writeTo(BufferedSink sink) throws IOException {
                sink.writeUtf8("data");
            }
        };
        Request put = new Request.Builder()
                .url(backend.uri.toString())
                .put(isPart ? new MultipartBody.Builder().addPart(body).build() : body)
                .build();
        backend.answer(503, 200);

        try (Response response = sender.send(new OkHttpClient(), put)) {
            assertThat(response.code()).isEqualTo(status);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void apacheEntity_isSentAgainIfItIsRepeatable(boolean isRepeatable) throws IOException {
        HttpPut put = new HttpPut(backend.uri);
        put.setEntity(
                isRepeatable
                        ? new StringEntity("data")
                        : new InputStreamEntity(new ByteArrayInputStream(new byte[4]), null));
        backend.answer(503, 200);

        try (CloseableHttpClient client =
                HttpClients.custom().disableAutomaticRetries().build()) {
            assertThat(catchThrowable(() -> sender.send(client, put)) == null).isEqualTo(isRepeatable);
        }
        assertThat(backend.requests).hasValue(isRepeatable ? 2 : 1);
    }

    @Test
    void errorPageIsInTheFile_downloadIsNotRetried(@TempDir Path folder) throws Exception {
        backend.answer(503, 200);

        assertThat(sender.send(backend.request("GET"), BodyHandlers.ofFile(folder.resolve("page")))
                        .statusCode())
                .isEqualTo(503);
    }

    @Test
    void handlerWritesOnlyASuccess_downloadIsRetried(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("page");
        BodyHandler<Path> handler =
                info -> info.statusCode() == 200 ? BodySubscribers.ofFile(file) : BodySubscribers.replacing(null);
        backend.answer(503, 200);

        assertThat(sender.send(backend.request("GET"), handler).body()).hasContent("ok");
    }
}
