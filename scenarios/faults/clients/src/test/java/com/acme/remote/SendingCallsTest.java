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

/** The build asks for a declaration where the arguments do not show the request of a real client. */
@Tag("integration")
class SendingCallsTest {
    private static final String IMPORTS = """
            import dev.reknit.*;
            import org.springframework.web.client.*;
            import reactor.core.publisher.Mono;
            """;

    @TempDir
    Path folder;

    @Test
    void requestOutsideTheArguments_needsADeclaration() throws IOException {
        assertThat(refused("""
                        @dev.reknit.preset.Resilient
                        class Calls {
                            void headers(RestClient.RequestHeadersSpec<?> spec) { spec.retrieve(); }
                            void vendor(software.amazon.awssdk.services.s3.S3Client s3) { s3.listBuckets(); }
                            void shown(retrofit2.Call<?> call) throws Exception { call.clone().execute(); }
                            @Idempotent void declared(RestClient.RequestHeadersSpec<?> spec) { spec.retrieve(); }
                        }
                        """)).containsExactly("headers", "vendor");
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
