package dev.reknit.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.check.Problem;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The edges of the errors and warnings about policies and state, which the generated combinations do not reach. */
class WarningsTest {
    private static final String SOURCE = """
            package generated;
            import dev.reknit.*;
            import dev.reknit.runtime.classify.HttpFailures;
            import java.net.http.HttpResponse;
            import java.util.*;
            import java.util.concurrent.Flow;
            import reactor.core.publisher.Mono;

            @Checkpointed(recoverFinals = true)
            public class Shop {
                static class Account { private long cents; void credit() { cents++; } }
                public static class Declines implements Classifier {
                    @Override public Verdict classifyResult(Object result) { return null; }
                }

                private final Account account = new Account();
                private final Map<String, List<String>> orders = new HashMap<>();
                private transient int misses;

                Mono<Integer> query() { return Mono.just(orders.size()); }
                @Checkpointed(readOnly = true) Mono<Integer> declaredQuery() { return Mono.just(orders.size()); }
                Mono<Integer> delegating() { return Mono.just(1).doOnNext(n -> credit()); }
                @Journaled Flow.Publisher<Integer> unguardedPublisher() { return null; }
                @Journaled @Retry Mono<Integer> retriedPublisher() { return null; }

                @Journaled @Fallback(fallbackMethod = "text") @Classify(failIf = "isOutage")
                String exceptionsOnly() { return ""; }
                @Journaled @Fallback(fallbackMethod = "text") @Classify(HttpFailures.class) @Idempotent
                String noResponse() { return ""; }
                @Journaled(rollBackFailedResult = false) @Fallback(fallbackMethod = "text") @Classify(Declines.class)
                String recordsDeclines() { return ""; }
                @Journaled @Fallback(fallbackMethod = "text") @Classify(Declines.class)
                String ownClassifier() { return ""; }
                @Journaled @Fallback(fallbackMethod = "none") @Classify(HttpFailures.class) @Idempotent
                HttpResponse<String> response() { return null; }

                @Journaled @Fallback(fallbackMethod = "writePart") void part() {}
                @Journaled @Fallback(fallbackMethod = "writeElement") void element() {}
                @Journaled @Fallback(fallbackMethod = "writeTransient") void unsaved() {}
                @Journaled @Fallback(fallbackMethod = "callJournaled") void journaled() {}
                @Journaled @Redundant(alternates = "elsewhere") void abandoned() {}

                @Journaled void credit() { account.credit(); }
                private String text() { return ""; }
                private HttpResponse<String> none() { return null; }
                private boolean isOutage(IllegalStateException failure) { return true; }
                private void writePart() { account.credit(); }
                private void writeElement() { orders.get("open").add("tea"); }
                private void writeTransient() { misses++; }
                private void callJournaled() { credit(); }
                @Timeout(mode = TimeoutMode.ABANDON) private void elsewhere() { account.credit(); }
            }
            """;

    @Test
    void problems_nameTheMethodsAtFault(@TempDir Path folder) throws Exception {
        try (Batch batch = Batch.of(Map.of("Shop", SOURCE), folder)) {
            assertThat(batch.problems(Problem.Severity.WARNING))
                    .extracting(each -> each.member() + " " + each.code())
                    .containsExactly("unguardedPublisher() METHOD_DEFERS_WORK");
            assertThat(batch.problems(Problem.Severity.ERROR))
                    .extracting(Problem::member)
                    .containsExactlyInAnyOrder(
                            "recordsDeclines()", "part()", "element()", "abandoned()", "retriedPublisher()");
        }
    }
}
