package dev.reknit.runtime.scope;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.acme.Backend;
import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.BulkheadException;
import dev.reknit.CircuitBreaker;
import dev.reknit.Key;
import dev.reknit.Locked;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.RateLimitType;
import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.scenario.OtherCaller;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Limits and locks for each key, object, class and name. */
@ReknitTest
class ScopesTest {
    private static final Runnable NOTHING = () -> {};
    private static final CompletableFuture<Long> DONE = CompletableFuture.completedFuture(0L);

    private record Account(String bank, long number) {}

    static class Service {
        @RateLimit(value = 1, scope = BreakerScope.KEY)
        void perUser(@Key Object user) {}

        @RateLimit(value = 1, scope = BreakerScope.INSTANCE)
        void perObject() {}

        @RateLimit(value = 1, scope = BreakerScope.CLASS)
        void first() {}

        @RateLimit(value = 1, scope = BreakerScope.CLASS)
        void second() {}

        @RateLimit(value = 2, name = "api")
        @Bulkhead(value = 1, name = "api")
        void named(Runnable body) {
            body.run();
        }

        @Bulkhead(value = 1, scope = BreakerScope.KEY)
        void isolated(@Key Object tenant, Runnable body) {
            body.run();
        }

        @Bulkhead(value = 1, waitingTaskQueue = 1, scope = BreakerScope.KEY)
        CompletableFuture<Long> queued(@Key String tenant, CompletableFuture<Long> work) {
            return work;
        }

        @Locked(value = "accounts", scope = BreakerScope.KEY)
        CompletableFuture<Long> locked(@Key Object account, CompletableFuture<Long> work) {
            long token = Lease.token();
            return work.thenApply(any -> token);
        }

        @Locked(value = "own", scope = BreakerScope.INSTANCE)
        CompletableFuture<Long> lockedObject(CompletableFuture<Long> work) {
            return work;
        }

        @Backend(name = "stock")
        public void composed() {}
    }

    interface Client {
        @Backend(name = "stock")
        void composed();
    }

    private final Service service = new Service();

    @ParameterizedTest
    @EnumSource(RateLimitType.class)
    void rateLimit_isSeparateForEachKey_andSurvivesAFloodOfOthers(RateLimitType type, VirtualTime time) {
        Reknit.configuration().set(Map.of("RateLimit/type", type.name(), "RateLimit/value", "20"));
        for (int i = 0; i < 20; i++) {
            service.perUser("secret");
            service.perUser(null);
        }
        for (int i = 0; i < 5_000; i++) {
            service.perUser(i);
        }
        assertThatThrownBy(() -> service.perUser("secret"))
                .isInstanceOf(RateLimitException.class)
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> service.perUser(null)).isInstanceOf(RateLimitException.class);
        for (long i = 0; i < 5_000; i++) {
            time.advance(Duration.ofMillis(10));
            service.perUser(i);
        }
        assertThat(keys()).isLessThanOrEqualTo(1024);
        assertThat(Environment.current().view().rateLimits().get(0).accepted()).isEqualTo(10_040);
    }

    @Test
    void maxKeys_rejectsOnlyNewKeys_untilOthersAreIdle(VirtualTime time) {
        Reknit.configuration().set(Map.of("RateLimit/maxKeys", "1", "RateLimit/value", "2"));
        service.perUser("ann");
        assertThatThrownBy(() -> service.perUser("bob"))
                .isInstanceOf(RateLimitException.class)
                .hasMessageContaining("maxKeys");
        service.perUser("ann");
        time.advance(Duration.ofSeconds(1));
        service.perUser("bob");
    }

    @Test
    void changedLimit_appliesToKnownKeys() {
        service.perUser("ann");
        Reknit.configuration().set("RateLimit/value", "2");
        service.perUser("ann");
        assertThatThrownBy(() -> service.perUser("ann")).isInstanceOf(RateLimitException.class);
    }

    @Test
    void scopeRemovedByASetting_isReported(RecordedEvents events) {
        Reknit.configuration().set("RateLimit/scope", "METHOD");
        service.perUser("ann");
        assertThat(events.only(Event.PolicyWithoutEffect.class).policy()).isEqualTo("Key");
        assertThatThrownBy(() -> service.perUser("bob")).isInstanceOf(RateLimitException.class);
        Reknit.configuration().set("RateLimit/scope", "KEY");
        service.perUser("bob");
        service.perUser("cy");
    }

    @Test
    void objectsAndClasses_haveTheirOwnLimits() {
        service.perObject();
        new Service().perObject();
        assertThatThrownBy(service::perObject).isInstanceOf(RateLimitException.class);
        service.first();
        assertThatThrownBy(new Service()::second).isInstanceOf(RateLimitException.class);
    }

    @Test
    void name_sharesLimitsAcrossClasses(RecordedEvents events) {
        Guard other = Guard.of(
                "other",
                policy(RateLimit.class).with(RateLimit::value, 2).with(RateLimit::name, "api"),
                policy(Bulkhead.class).with(Bulkhead::value, 1).with(Bulkhead::name, "api"));
        OtherCaller caller = new OtherCaller();
        assertThatThrownBy(() -> service.named(() -> caller.run(() -> other.run(() -> {}))))
                .isInstanceOf(BulkheadException.class);
        assertThatThrownBy(() -> service.named(NOTHING)).isInstanceOf(RateLimitException.class);
        Reknit.configuration().set("RateLimit/value", "3");
        assertThat(events.of(Event.SettingsDiffer.class)).isEmpty();
        Guard.of("odd", policy(Bulkhead.class).with(Bulkhead::name, "api")).run(() -> {});
        assertThat(events.only(Event.SettingsDiffer.class).name()).isEqualTo("api");
    }

    @Test
    void heldPermit_survivesAFloodOfKeys() {
        OtherCaller caller = new OtherCaller();
        service.isolated(new Account("a", 1), () -> {
            for (int i = 0; i < 5_000; i++) {
                service.isolated(i, NOTHING);
            }
            assertThatThrownBy(() -> caller.run(() -> service.isolated(new Account("a", 1), NOTHING)))
                    .isInstanceOf(BulkheadException.class);
        });
        service.isolated(new Account("a", 1), NOTHING);
        assertThat(keys()).isLessThanOrEqualTo(1024);
    }

    @Test
    void failuresAndModifiedKeys_leakNothing() {
        OtherCaller caller = new OtherCaller();
        for (int i = 0; i < 1_500; i++) {
            List<Integer> mutable = new ArrayList<>(List.of(i));
            service.isolated(mutable, mutable::clear);
            Integer key = i;
            assertThatThrownBy(() -> service.isolated(key, () -> caller.run(() -> service.isolated(key, NOTHING))))
                    .isInstanceOf(BulkheadException.class);
        }
        assertThat(keys()).isLessThanOrEqualTo(1024);
        assertThat(Environment.current().states().leasing()).isEmpty();
    }

    @Test
    void eachKey_hasItsOwnQueue(VirtualTime time) throws Exception {
        CompletableFuture<Long> work = new CompletableFuture<>();
        service.queued("a", work);
        service.queued("a", DONE).cancel(false);
        CompletableFuture<Long> waiting = service.queued("a", DONE);
        assertThat(waiting).isNotDone();
        assertThat(service.queued("a", DONE)).isCompletedExceptionally();
        assertThat(service.queued("b", DONE)).isCompleted();
        work.complete(1L);
        assertThat(time.await(waiting)).isZero();
    }

    @Test
    void sweeps_neverAdmitAnExtraCall(VirtualTime time) throws Exception {
        Reknit.configuration().set("RateLimit/type", "ROLLING");
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            for (int round = 0; round < (Boolean.getBoolean("reknit.slow") ? 200 : 5); round++) {
                int from = round * 500;
                AtomicInteger admitted = new AtomicInteger();
                Callable<Object> calls = Executors.callable(() -> {
                    for (int i = 0; i < 1_000; i++) {
                        int key = from + i * 501 % 1_000;
                        if (catchThrowable(() -> service.perUser(key)) == null) {
                            admitted.incrementAndGet();
                        }
                    }
                });
                threads.invokeAll(Collections.nCopies(4, calls));
                assertThat(admitted).hasValue(1_000);
                time.advance(Duration.ofSeconds(1));
            }
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void lock_excludesEqualKeysOnly_andTokensRise(VirtualTime time) throws Exception {
        CompletableFuture<Long> work = new CompletableFuture<>();
        CompletableFuture<Long> holder = service.locked(new Account("a", 1), work);
        CompletableFuture<Long> waiting = service.locked(new Account("a", 1), DONE);
        time.await(service.locked(new Account("a", 2), DONE));
        assertThat(waiting).isNotDone();
        work.complete(0L);
        assertThat(time.await(waiting)).isGreaterThan(holder.join());
        assertThatThrownBy(() -> time.await(service.locked(new Object(), DONE)))
                .hasMessageContaining("java.lang.Object");
    }

    @Test
    void lock_ofAnObject_leavesOthersFree(VirtualTime time) throws Exception {
        CompletableFuture<Long> work = new CompletableFuture<>();
        service.lockedObject(work);
        CompletableFuture<Long> waiting = service.lockedObject(DONE);
        time.await(new Service().lockedObject(DONE));
        assertThat(waiting).isNotDone();
        work.complete(0L);
        time.await(waiting);
    }

    /** Other processes and versions must compute the same. */
    @Test
    void keyString_isStable() {
        assertThat(Keys.text(new Account("a,b", 7))).isEqualTo("a\\,b,7");
        assertThat(Keys.text(List.of(ChronoUnit.DAYS, 7))).isEqualTo("DAYS,7");
        assertThat(Keys.text("\0")).isEqualTo("6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d");
        assertThat(Keys.text("x".repeat(999))).hasSize(64);
    }

    @ParameterizedTest
    @ValueSource(classes = {Service.class, Client.class})
    void composedName_stillAppliesToTheBreaker(Class<?> type) throws Exception {
        AnnotationLookup annotationLookup = AnnotationLookup.of(type.getMethod("composed"));
        assertThat(annotationLookup.annotation(CircuitBreaker.class).name()).isEqualTo("stock");
        assertThat(annotationLookup.annotation(RateLimit.class).name()).isEmpty();
    }

    private static int keys() {
        return Environment.current()
                .states()
                .all(KeyedStates.class)
                .get(0)
                .state()
                .size();
    }
}
