package com.acme.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.BulkheadException;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.RateLimitException;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guards;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OtherCaller;
import dev.reknit.scenarios.OwnWeaver;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each policy has its observable effect in each place where it can be declared.
 *
 * <p>A {@link Cell} runs the body that a test gives it. Its policies allow one retry, open the breaker after two
 * failures, admit four calls an hour and two at a time, and time out after a second. Each kind of {@link Trouble}
 * triggers one policy.
 */
@ReknitTest
class MatrixTest {
    private static final Duration LATE = Duration.ofSeconds(2);

    private final AtomicInteger attempts = new AtomicInteger();

    /** For plain results. */
    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @MethodSource("cells")
    @interface EachPlace {}

    /** For stages. */
    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @MethodSource("cells")
    @BeforeLoading(BeforeLoading.STAGE)
    @interface EachPlaceOfStages {}

    static Stream<Place> cells() {
        return Stream.of(Place.values()).filter(Place::isPossible);
    }

    static Stream<Place> cellsOfAlternates() {
        return cells().filter(each -> each.makeAlternated() != null);
    }

    /** The weaver's recorded list matches its report, because both come from the plan of the class. */
    @EachPlace
    @OwnWeaver(OwnWeaver.MEMBERS)
    void weaversList_hasThePoliciesThatAct(Place place) {
        assertThat(lists(place.make().getClass()))
                .isNotEmpty()
                .allSatisfy(each -> assertThat(each)
                        .containsExactly("Fallback", "Retry", "CircuitBreaker", "RateLimit", "Timeout", "Bulkhead"));
    }

    @EachPlace
    @OwnWeaver(OwnWeaver.MEMBERS)
    @BeforeLoading(BeforeLoading.ELSEWHERE)
    void weaversList_hasTheHedge(Place place) {
        assertThat(lists(place.makeHedged().getClass()))
                .isNotEmpty()
                .allSatisfy(each -> assertThat(each).containsExactly("Hedge"));
    }

    @ParameterizedTest
    @MethodSource("cellsOfAlternates")
    @OwnWeaver(OwnWeaver.MEMBERS)
    void weaversList_hasTheAlternates(Place place) {
        assertThat(lists(alternated(place).getClass()))
                .isNotEmpty()
                .allSatisfy(each -> assertThat(each).containsExactly("Redundant"));
    }

    private static Cell alternated(Place place) {
        return Objects.requireNonNull(place.makeAlternated());
    }

    /** Covers all methods of a class and its superclasses. */
    private static List<String[]> lists(Class<?> type) {
        List<String[]> lists = new ArrayList<>();
        for (Method each : type.getDeclaredMethods()) {
            Guards written = each.getAnnotation(Guards.class);
            if (written != null) {
                lists.add(written.value());
            }
        }
        List<Class<?>> above = new ArrayList<>(List.of(type.getInterfaces()));
        if (type.getSuperclass() != null) {
            above.add(type.getSuperclass());
        }
        above.forEach(each -> lists.addAll(lists(each)));
        return lists;
    }

    private String fails(Trouble trouble) throws Trouble {
        attempts.incrementAndGet();
        throw trouble;
    }

    private String failsOnce(Trouble trouble) throws Trouble {
        return attempts.getAndIncrement() == 0 ? fails(trouble) : "value";
    }

    @EachPlace
    void retry(Place place) throws Exception {
        assertThat(place.make().call(() -> failsOnce(new Trouble.Passing()))).isEqualTo("value");
    }

    @EachPlace
    void retriesThatDoNotHelp_areMadeOnce(Place place) {
        Trouble trouble = new Trouble.Passing();
        assertThatThrownBy(() -> place.make().call(() -> fails(trouble))).isSameAs(trouble);
        assertThat(attempts).hasValue(2);
    }

    @EachPlace
    void fallback(Place place) throws Exception {
        assertThat(place.make().call(() -> fails(new Trouble.Hopeless()))).isEqualTo("instead");
        assertThat(attempts).hasValue(1);
    }

    @EachPlace
    void circuitBreaker(Place place) {
        Cell cell = place.make();
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> cell.call(() -> fails(new Trouble.Lasting())))
                    .isInstanceOf(Trouble.Lasting.class);
        }
        assertThatThrownBy(() -> cell.call(() -> "closed")).isInstanceOf(CircuitBreakerOpenException.class);
    }

    @EachPlace
    void rateLimit(Place place) throws Exception {
        Cell cell = place.make();
        for (int i = 0; i < 4; i++) {
            assertThat(cell.call(() -> "value")).isEqualTo("value");
        }
        assertThatThrownBy(() -> cell.call(() -> "one more")).isInstanceOf(RateLimitException.class);
    }

    @EachPlace
    void timeout(Place place, VirtualTime time) {
        assertThatThrownBy(() -> place.make().call(() -> {
                    time.advance(LATE);
                    return "late";
                }))
                .isInstanceOf(TimeoutException.class);
    }

    @EachPlace
    void bulkhead(Place place) {
        Cell cell = place.make();
        OtherCaller other = new OtherCaller();
        Callable<String> third = () -> other.call(() -> cell.call(() -> "third"));
        assertThatThrownBy(() -> cell.call(() -> other.call(() -> cell.call(third))))
                .isInstanceOf(BulkheadException.class);
    }

    /** In real time: the first attempt hangs until it is interrupted. */
    @EachPlace
    @BeforeLoading(BeforeLoading.ELSEWHERE)
    void hedge(Place place) throws Exception {
        Callable<String> call = () -> {
            if (attempts.incrementAndGet() == 1) {
                new CountDownLatch(1).await();
            }
            return "attempt " + attempts;
        };
        Cell cell = place.makeHedged();
        assertThat(Environment.system().call(() -> cell.call(call))).isEqualTo("attempt 2");
    }

    @ParameterizedTest
    @MethodSource("cellsOfAlternates")
    void alternate(Place place) throws Exception {
        assertThat(alternated(place).call(() -> fails(new Trouble.Passing()))).isEqualTo("other");
        assertThat(attempts).hasValue(1);
    }

    private static CompletionStage<String> failed(Trouble trouble) {
        return CompletableFuture.failedFuture(trouble);
    }

    private static Throwable outcome(Cell cell, VirtualTime time, Callable<CompletionStage<String>> body)
            throws Exception {
        CompletableFuture<String> stage = cell.later(body).toCompletableFuture();
        time.advance(LATE);
        assertThat(stage).isDone();
        return stage.handle((value, failure) -> failure).join();
    }

    @EachPlaceOfStages
    void retryOfStages(Place place, VirtualTime time) throws Exception {
        CompletionStage<String> stage = place.make()
                .later(() -> attempts.getAndIncrement() == 0
                        ? failed(new Trouble.Passing())
                        : CompletableFuture.completedFuture("value"));
        assertThat(time.await(stage)).isEqualTo("value");
    }

    @EachPlaceOfStages
    void fallbackOfStages(Place place, VirtualTime time) throws Exception {
        assertThat(time.await(place.make().later(() -> failed(new Trouble.Hopeless()))))
                .isEqualTo("instead");
    }

    @EachPlaceOfStages
    void circuitBreakerOfStages(Place place, VirtualTime time) throws Exception {
        Cell cell = place.make();
        for (int i = 0; i < 2; i++) {
            assertThat(outcome(cell, time, () -> failed(new Trouble.Lasting()))).isInstanceOf(Trouble.Lasting.class);
        }
        assertThat(outcome(cell, time, () -> CompletableFuture.completedFuture("closed")))
                .isInstanceOf(CircuitBreakerOpenException.class);
    }

    @EachPlaceOfStages
    void rateLimitOfStages(Place place, VirtualTime time) throws Exception {
        Cell cell = place.make();
        for (int i = 0; i < 4; i++) {
            assertThat(outcome(cell, time, () -> CompletableFuture.completedFuture("value")))
                    .isNull();
        }
        assertThat(outcome(cell, time, () -> CompletableFuture.completedFuture("one more")))
                .isInstanceOf(RateLimitException.class);
    }

    @EachPlaceOfStages
    void timeoutOfStages(Place place, VirtualTime time) throws Exception {
        assertThat(outcome(place.make(), time, CompletableFuture::new)).isInstanceOf(TimeoutException.class);
    }

    @EachPlaceOfStages
    void bulkheadOfStages(Place place, VirtualTime time) throws Exception {
        Cell cell = place.make();
        CompletableFuture<String> going = new CompletableFuture<>();
        for (int i = 0; i < 3; i++) { // two run, one waits
            CompletionStage<String> unused = cell.later(() -> going);
        }
        assertThat(outcome(cell, time, () -> going)).isInstanceOf(BulkheadException.class);
        going.complete("value");
    }

    @EachPlaceOfStages
    void hedgeOfStages(Place place, VirtualTime time) throws Exception {
        CompletionStage<String> stage = place.makeHedged()
                .later(() -> attempts.getAndIncrement() == 0
                        ? new CompletableFuture<>()
                        : CompletableFuture.completedFuture("second"));
        assertThat(time.await(stage)).isEqualTo("second");
    }

    @ParameterizedTest
    @MethodSource("cellsOfAlternates")
    @BeforeLoading(BeforeLoading.STAGE)
    void alternateOfAnAsynchronousMethod_isCalled(Place place, VirtualTime time) throws Exception {
        assertThat(time.await(alternated(place).later(() -> failed(new Trouble.Passing()))))
                .isEqualTo("other");
    }

    /** The cases that the tests above skip for classes that were already loaded. */
    @EachPlace
    @EnabledIfSystemProperty(named = "reknit.scenarios.way", matches = ".*-attach")
    void loadedClass_whatDoesNotActIsRefusedByName(Place place) {
        assertThat(refused(place.make())).isNotEmpty().allMatch(each -> each.matches("\\w*[lL]ater"));
        assertThat(refused(place.makeHedged()))
                .anyMatch(each -> each.matches("\\w*[lL]ater"))
                .anyMatch(each -> !each.matches("\\w*[lL]ater"));
        Cell alternated = place.makeAlternated();
        if (alternated != null) {
            assertThat(refused(alternated)).isNotEmpty().allMatch(each -> each.matches("\\w*[lL]ater"));
        }
    }

    /** Returns the methods of the object's class and superclasses that the agent reports as not woven. */
    private static List<String> refused(Cell cell) {
        List<String> report =
                System.getProperty("reknit.agent.attached").lines().toList();
        List<String> names = new ArrayList<>();
        for (Class<?> each = cell.getClass(); each != null; each = each.getSuperclass()) {
            names.addAll(refused(each, report));
            for (Class<?> contract : each.getInterfaces()) {
                names.addAll(refused(contract, report));
            }
        }
        return names;
    }

    private static List<String> refused(Class<?> type, List<String> report) {
        String line = "not woven  " + type.getName() + ".";
        return report.stream()
                .filter(each -> each.startsWith(line) && each.contains("not possible in a loaded class"))
                .map(each -> each.substring(line.length(), each.indexOf('(')))
                .toList();
    }

    @Test
    void classifiedResult_isRetriedIfIdempotent() throws Exception {
        Callable<String> body = () -> attempts.incrementAndGet() < 3 ? "busy" : "value";
        assertThat(Classified.write(body)).isEqualTo("busy");
        assertThat(new Classified().read(body)).isEqualTo("value");
        assertThat(attempts).hasValue(3);
    }

    @Test
    void callAroundANonIdempotentOne_isRetriedUntilThatHasStarted() throws Exception {
        Callable<String> body = () -> attempts.incrementAndGet() < 2 ? "busy" : Classified.write(() -> "bu") + "sy";
        assertThat(new Classified().read(body)).isEqualTo("busy");
        assertThat(new Classified().read(body)).isEqualTo("busy");
        assertThat(attempts).hasValue(3);
    }
}
