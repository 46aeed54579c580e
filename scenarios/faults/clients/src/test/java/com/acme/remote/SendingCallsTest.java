package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The build asks for a declaration for each way in which the real clients send a request. */
@Tag("integration")
class SendingCallsTest {
    private static final String IMPORTS = """
            import dev.reknit.*;
            import org.springframework.web.client.*;
            import org.springframework.web.reactive.function.client.*;
            import org.apache.hc.client5.http.impl.async.*;
            import reactor.core.publisher.Mono;
            """;

    @TempDir
    Path folder;

    @Test
    void requestOutsideTheArguments_needsADeclaration() throws IOException {
        assertThat(refused("""
                        @dev.reknit.preset.Resilient
                        class Calls {
                            interface Api { @retrofit2.http.GET("/") retrofit2.Call<String> list(); }
                            void headers(RestClient.RequestHeadersSpec<?> spec) { spec.retrieve(); }
                            void body(RestClient.RequestBodyUriSpec spec) { spec.exchange((request, response) -> 1); }
                            void response(RestClient.ResponseSpec spec) { spec.toBodilessEntity(); }
                            void reactive(WebClient.RequestBodySpec spec) { spec.retrieve(); }
                            void function(ExchangeFunction function) { function.exchange(null); }
                            void connection(java.net.URLConnection to) throws Exception { to.getOutputStream(); }
                            void okHttp(okhttp3.OkHttpClient client) { client.newCall(null); }
                            void retrofit(java.util.List<retrofit2.Call<?>> calls) throws Exception { calls.get(0).execute(); }
                            void feign(feign.Client client) throws Exception { client.execute(null, null); }
                            void apache(CloseableHttpAsyncClient client) { client.execute(null, null); }

                            void annotated(Api api) throws Exception { api.list().execute(); }
                            void shown(retrofit2.Call<?> call) throws Exception { call.clone().execute(); }
                            void read(java.net.URL url) throws Exception { url.openConnection().getInputStream(); }
                            void configured(okhttp3.OkHttpClient client) { client.readTimeoutMillis(); }
                            @Idempotent void declared(RestClient.RequestHeadersSpec<?> spec) { spec.retrieve(); }
                        }
                        """))
                .containsExactly(
                        "headers",
                        "body",
                        "response",
                        "reactive",
                        "function",
                        "connection",
                        "okHttp",
                        "retrofit",
                        "feign",
                        "apache");
    }

    @Test
    void blockingOnAPublisherWithAnEffect_needsADeclaration() throws IOException {
        assertThat(refused("""
                        class Calls {
                            @Idempotent(false) Mono<String> pay() { return Mono.just("paid"); }
                            @Idempotent(false) java.util.concurrent.CompletableFuture<String> start() { return null; }
                            @Retry void blocking(reactor.core.scheduler.Scheduler on) { pay().subscribeOn(on).block(); }
                            @Retry @Idempotent(false) void declared() { pay().block(); }
                            @Retry void joining() { start().join(); }
                        }
                        """)).containsExactly("blocking");
    }

    /** Compiles and weaves the class {@code Calls}, and returns the names of the methods that need a declaration. */
    private List<String> refused(String source) throws IOException {
        Path file = Files.writeString(folder.resolve("Calls.java"), IMPORTS + source);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", file.toString()))
                .isZero();
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {folder.toUri().toURL()}, getClass().getClassLoader())) {
            List<Problem> errors = Weaver.standard()
                    .weave(Files.readAllBytes(folder.resolve("Calls.class")), ClassIndex.of(loader))
                    .report()
                    .problems()
                    .stream()
                    .filter(each -> each.severity() == Problem.Severity.ERROR)
                    .toList();
            assertThat(errors).allMatch(each -> each.message().contains("; add @Idempotent"));
            return errors.stream()
                    .map(each -> each.member().replaceFirst("\\(.*", ""))
                    .toList();
        }
    }
}
