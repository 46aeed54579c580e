package dev.reknit.toolchain;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A strict build warns of an HTTP call that has {@code @Resilient} and no classifier, and still succeeds. */
class MissingClassifierTest {
    private static final String REQUEST_LINE = """
            package feign;
            @java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME)
            public @interface RequestLine { String value(); }
            """;

    private static final String CALLS = """
            import dev.reknit.*;
            import dev.reknit.preset.Resilient;
            import dev.reknit.runtime.classify.HttpFailures;
            import feign.RequestLine;
            import java.net.http.*;
            import java.util.concurrent.Callable;

            @Resilient interface Stock {
                @RequestLine("POST /") String badOrder();
                @RequestLine("POST /") @Classify(HttpFailures.class) String classified();
                String noRequest();
            }
            interface Plain { @RequestLine("POST /") String order(); }

            class Calls {
                HttpClient http; Plain plain;

                @Resilient Object badDirect(HttpRequest r) throws Exception { return http.send(r, null); }
                @Resilient Object badIndirect(HttpRequest r) throws Exception {
                    Callable<Object> call = () -> send(r);
                    return call.call();
                }
                @Resilient Object badInterface() { return plain.order(); }
                @Resilient @Classify(causes = true) Object badNoValue(HttpRequest r) throws Exception { return send(r); }

                @Resilient @Classify(HttpFailures.class) Object classified(HttpRequest r) throws Exception { return send(r); }
                @Resilient @Idempotent(false) Object declared(HttpRequest r) throws Exception { return send(r); }
                @Resilient int noRequest(int[] all) { return all.clone().length; }
                @Retry Object retried(HttpRequest r) throws Exception { return send(r); }

                private Object send(HttpRequest r) throws Exception { return http.send(r, null); }
            }
            """;

    @Test
    void httpCallWithoutClassifier_isReportedAndFailsNoBuild(@TempDir Path folder) throws Exception {
        List<String> warnings = new Build(folder, Map.of("RequestLine", REQUEST_LINE, "Calls", CALLS)).weave(false);

        assertThat(warnings)
                .allMatch(each -> each.contains("@Classify(HttpFailures.class)"))
                .map(each -> each.replaceFirst("(?s).*?(?:Stock|Calls)\\.(\\w+)\\(.*", "$1"))
                .containsExactlyInAnyOrder("badOrder", "badDirect", "badIndirect", "badInterface", "badNoValue");
    }
}
