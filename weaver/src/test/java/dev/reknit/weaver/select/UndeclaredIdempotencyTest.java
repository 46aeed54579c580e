package dev.reknit.weaver.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.CircuitBreaker;
import dev.reknit.Classify;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.Probe;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.runtime.classify.GrpcFailures;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.runtime.classify.SqlFailures;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The build and the agent warn where the annotations do not show whether a call is repeated. */
@SuppressWarnings({"NullAway", "UnusedVariable"})
class UndeclaredIdempotencyTest {
    @Classify(HttpFailures.class)
    @CircuitBreaker
    static class Client {
        void undeclared() {}

        List<HttpResponse<String>> several() {
            return null;
        }

        @Idempotent
        void get() {}

        @Idempotent(false)
        void post() {}

        void byArgument(HttpRequest request) {}

        HttpResponse<String> byResult() {
            return null;
        }

        CompletableFuture<HttpResponse<String>> byStage() {
            return null;
        }

        @Classify(SqlFailures.class)
        void query() {}
    }

    interface Api {
        void list();

        @Idempotent(false)
        void order();

        void send(HttpRequest request);

        @Probe
        boolean isUp();
    }

    static class Pools {
        List<Api> members;
        List<Callable<String>> tasks;

        @Redundant(from = "members")
        @Classify(HttpFailures.class)
        Api undeclared;

        @Redundant(from = "members")
        @Classify(HttpFailures.class)
        @Idempotent
        Api declared;

        @Redundant(from = "tasks")
        @Classify(HttpFailures.class)
        Callable<String> ofPlatform;

        @Retry
        void throughUndeclared() {
            undeclared.list();
        }

        @Retry
        void throughDeclared() {
            declared.list();
        }
    }

    static class Callers {
        Client client;

        @Retry
        void direct() {
            client.undeclared();
        }

        @Hedge
        void byHelperAndLambda() {
            helper();
        }

        private void helper() {
            List.of(1).forEach(each -> client.post());
        }

        @Retry
        void ofOwnMethod() {
            charge();
        }

        @Idempotent(false)
        void charge() {}

        @Retry
        void ofIdempotentCalls() {
            client.get();
            client.query();
        }

        @Retry
        @Idempotent
        void declared() {
            client.undeclared();
        }

        @CircuitBreaker
        void notRepeated() {
            client.undeclared();
        }
    }

    private static List<Problem> problems(Class<?> type, WeaveCode code) {
        ClassIndex index = ClassIndex.of(type.getClassLoader());
        byte[] classFile = Objects.requireNonNull(index.read(type.getName().replace('.', '/')));
        return Weaver.standard().weave(classFile, index).report().problems().stream()
                .filter(each -> each.code() == code)
                .toList();
    }

    @Test
    void methodWithoutDeclarationOrRequest_isReportedWithTheAnnotationToAdd() {
        assertThat(problems(Client.class, WeaveCode.IDEMPOTENCY_UNDECLARED))
                .allMatch(each -> each.line().contains("add @Idempotent if"))
                .map(Problem::member)
                .containsExactly("undeclared()", "several()");
    }

    @Test
    void pool_isReportedWithItsUndeclaredMethods() {
        List<Problem> problems = problems(Pools.class, WeaveCode.IDEMPOTENCY_UNDECLARED);
        assertThat(problems).map(Problem::member).containsExactly("undeclared", "ofPlatform");
        assertThat(problems.get(0).message()).startsWith("cannot read the request of list(), so");
    }

    @Test
    void repeatedCaller_isReportedWithTheCallThatCanStopIt() {
        assertThat(problems(Callers.class, WeaveCode.REPEAT_MAY_BE_WITHHELD))
                .map(each -> each.member() + " "
                        + each.message().replaceFirst(", which.*", "").replaceFirst("\\w+\\$", ""))
                .containsExactly(
                        "direct() calls Client.undeclared()",
                        "byHelperAndLambda() calls Client.post()",
                        "ofOwnMethod() calls charge()");
        assertThat(problems(Pools.class, WeaveCode.REPEAT_MAY_BE_WITHHELD))
                .map(Problem::member)
                .containsExactly("throughUndeclared()");
    }

    @Classify(SqlFailures.class)
    static class Orders {
        List<Api> members;

        @Redundant(from = "members")
        Api pool;

        @Retry
        void place() {}

        @Hedge
        @Classify(GrpcFailures.class)
        void quote() {}

        @Retry
        @Idempotent(false)
        void declared() {}

        @Retry(maxRetries = 0)
        @CircuitBreaker
        void notRepeated() {}
    }

    @Test
    void sqlAndGrpcCalls_areReportedIfAPolicyRepeatsThem() {
        assertThat(problems(Orders.class, WeaveCode.IDEMPOTENCY_UNDECLARED))
                .map(Problem::member)
                .containsExactlyInAnyOrder("place()", "quote()", "pool");
    }
}
