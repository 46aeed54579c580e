package dev.reknit.weaver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.acme.Feeds;
import com.acme.Lazy;
import com.acme.Promise;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Events;
import dev.reknit.runtime.event.Listener;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Results that do their work after the method has returned: the work is guarded, or the build reports it. */
class DeferredWorkTest {
    private final Object feeds = make();

    private static Object make() {
        try {
            return new WovenLoader(Weaver.standard(), Feeds.class)
                    .loadClass(Feeds.class.getName())
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private Object call(String method, int failures) throws ReflectiveOperationException {
        return feeds.getClass().getMethod(method, int.class).invoke(feeds, failures);
    }

    private int attempts() throws ReflectiveOperationException {
        return feeds.getClass().getField("attempts").getInt(feeds);
    }

    private static Object value(Future<?> future) throws Exception {
        return future.get(10, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @CsvSource({"lazy, 2, done, 3", "answered, 9, instead, 2", "tested, 2, done, 3"})
    void deferredWorkWithAnAdapter_isGuardedOnEachSubscription(
            String method, int failures, String expected, int attempts) throws Exception {
        Lazy<?> result = (Lazy<?>) call(method, failures);
        assertThat(attempts()).as("before anybody asks").isZero();

        assertThat(value(result.begin())).isEqualTo(expected);
        assertThat(attempts()).isEqualTo(attempts);
        assertThat(value(result.begin())).isEqualTo(expected);
    }

    @Test
    void customFutureType_isTreatedAsAFuture() throws Exception {
        Promise<?> result = (Promise<?>) call("promise", 2);
        AtomicInteger heard = new AtomicInteger();

        assertThat(value(result)).isEqualTo("done");
        result.addListener(heard::incrementAndGet, Runnable::run);

        assertThat(heard).hasValue(1);
        assertThat(attempts()).isEqualTo(3);
        assertThat(result.isDone()).isTrue();
    }

    @Test
    void customFutureFailsPermanently_hasTheLastFailure() throws Exception {
        Promise<?> result = (Promise<?>) call("promise", 9);

        assertThatThrownBy(() -> value(result))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .hasMessage("attempt 4");
    }

    @Test
    void alreadyLoadedClass_cannotDeferItsCalls() throws IOException {
        assertThat(Weaver.standard()
                        .weaveLoaded(
                                RefusalsTest.classFile(Feeds.class),
                                ClassIndex.of(getClass().getClassLoader()))
                        .report()
                        .problems())
                .extracting(Problem::member)
                .contains("lazy(int)", "promise(int)");
    }

    @Test
    void deferredWorkBehindAnUnspecificType_isReportedWhenReturned() throws Exception {
        List<Event.PolicyWithoutEffect> told = new CopyOnWriteArrayList<>();
        Listener listener = each -> {
            if (each instanceof Event.PolicyWithoutEffect idle) {
                told.add(idle);
            }
        };
        Environment.system().add(listener);
        try {
            assertThat(call("anything", 0)).isEqualTo("done");
            assertThat(told).isEmpty();
            assertThat(call("anything", 9)).isInstanceOf(Future.class);
            assertThat(call("anything", 9)).isInstanceOf(Future.class);
            Supplier<Object> stream = Stream::of;
            feeds.getClass().getMethod("any", Supplier.class).invoke(feeds, stream);
        } finally {
            Environment.system().remove(listener);
        }
        assertThat(told)
                .extracting(
                        each -> each.site().member(),
                        Event.PolicyWithoutEffect::policy,
                        each -> Events.values(each).get("fix"))
                .containsExactly(
                        tuple("anything(int)", "Retry", "declare the result as a CompletionStage"),
                        tuple("any(Supplier)", "Timeout", "return a collection"));
    }

    private static List<Problem> problemsOf(Class<?> type) throws IOException {
        return Weaver.standard()
                .weave(RefusalsTest.classFile(type), ClassIndex.of(type.getClassLoader()))
                .report()
                .problems();
    }

    @Test
    void taskWithOnlyARateLimitOrInAPool_getsAWarning() throws IOException {
        assertThat(problemsOf(Feeds.Tolerated.class))
                .extracting(each -> each.member() + " " + each.severity())
                .containsExactlyInAnyOrder("jobs WARNING", "task() WARNING");
    }

    @Test
    void poolLacksTheDependencyForAResult_isAnError() throws IOException {
        assertThat(problemsOf(Feeds.Pooled.class)).singleElement().satisfies(each -> {
            assertThat(each.severity()).isEqualTo(Problem.Severity.ERROR);
            assertThat(each.line()).endsWith("add the dependency dev.reknit:reknit-async");
        });
    }

    @Test
    void resultWithoutAnAdapter_isAnErrorIfItIsATask() throws IOException {
        List<Problem> problems = problemsOf(Feeds.Unguarded.class);

        assertThat(problems)
                .extracting(each -> each.member() + " " + each.severity())
                .containsExactlyInAnyOrder(
                        "stream() WARNING",
                        "iterator() WARNING",
                        "publisher() ERROR",
                        "task() ERROR",
                        "callable() WARNING",
                        "supplier() WARNING");
        assertThat(problems)
                .extracting(Problem::line)
                .anyMatch(each -> each.endsWith("add the dependency dev.reknit:reknit-async"));
        assertThat(problems)
                .extracting(Problem::line)
                .contains("com.acme.Feeds$Unguarded.stream(): @Retry: guards only the call itself: it returns"
                        + " java.util.stream.Stream, which does its work later; return a collection");
    }
}
