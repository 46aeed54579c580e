package dev.reknit.runtime.redundancy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.Redundant;
import dev.reknit.ResultRejectedException;
import dev.reknit.Strategy;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.event.Event.FailedOver;
import dev.reknit.runtime.event.Event.InstanceEjected;
import dev.reknit.runtime.event.InstanceEvent;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The strategies other than failover and round robin, and the features of all: weights, keys, result tests and
 * timeouts.
 */
class PoolStrategyTest {
    private final World world = new World();
    private final Responder a = new Responder("a");
    private final Responder b = new Responder("b");
    private final Responder c = new Responder("c");
    private final Service service = new Service(a, b, c);

    @AfterEach
    void unbind() {
        world.close();
    }

    interface Keyed {
        String of(@Key String key);
    }

    private static final class Service {
        private final List<Mirror> mirrors;
        private final List<Keyed> keyed = new CopyOnWriteArrayList<>();

        @Redundant(from = "mirrors", strategy = Strategy.FASTEST, delay = 50)
        @Idempotent
        final Mirror fastest = field("fastest");

        @Redundant(from = "mirrors", timeout = 200, ejectAfter = 2)
        @Idempotent
        final Mirror limited = field("limited");

        @Redundant(from = "mirrors", timeout = 200, ejectAfter = 100)
        @Idempotent
        final Mirror patient = field("patient");

        @Redundant(from = "mirrors", accept = "isGood")
        @Idempotent
        final Mirror tested = field("tested");

        @Redundant(from = "mirrors", strategy = Strategy.ROUND_ROBIN, weight = "weight")
        @Idempotent
        final Mirror weighted = field("weighted");

        @Redundant(from = "mirrors", strategy = Strategy.LEAST_LOADED)
        @Idempotent
        final Mirror leastLoaded = field("leastLoaded");

        @Redundant(from = "keyed", strategy = Strategy.ROUND_ROBIN)
        @Idempotent
        final Keyed sticky =
                (Keyed) RedundantField.create(MethodHandles.lookup(), "sticky").instance(this);

        private final Map<Mirror, Integer> weights = new HashMap<>();

        Service(Mirror... mirrors) {
            this.mirrors = new CopyOnWriteArrayList<>(mirrors);
        }

        private Mirror field(String name) {
            return (Mirror) RedundantField.create(MethodHandles.lookup(), name).instance(this);
        }

        private boolean isGood(String result) {
            return !result.startsWith("bad");
        }

        private int weight(Mirror mirror) {
            return weights.getOrDefault(mirror, 1);
        }
    }

    private static String outcome(CompletableFuture<String> result) throws Exception {
        return result.get(10, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @EnumSource
    void fastestAnswersInTime_noOtherIsCalled(Asking asking) throws Exception {
        assertThat(outcome(asking.ask(service.fastest, "x"))).isEqualTo("a");
        world.time.advanceMillis(1_000);
        assertThat(b.called).isZero();
        assertThat(world.log()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void fastestIsSlow_anotherIsCalledAndTheLoserIsCancelled(Asking asking) throws Exception {
        CompletableFuture<String> slow = a.pending();
        CompletableFuture<String> result = asking.ask(service.fastest, "x");
        a.awaitCall();
        world.time.advanceMillis(49);
        assertThat(b.called).isZero();
        world.time.advanceMillis(1);
        assertThat(outcome(result)).isEqualTo("b");
        if (asking == Asking.BLOCKING) {
            assertThat(a.interrupts.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
        } else {
            assertThat(slow).isCancelled();
        }
        assertThat(world.log())
                .containsExactly("code=INSTANCE_SLOW at=PoolStrategyTest$Service.fastest"
                        + " method=" + (asking == Asking.BLOCKING ? "fetch" : "future")
                        + " instance=a other=b waitedMs=50");
        a.answering("a");
        assertThat(outcome(asking.ask(service.fastest, "x")))
                .as("c was not measured yet")
                .isEqualTo("c");
        assertThat(outcome(asking.ask(service.fastest, "x"))).as("a was slow").isNotEqualTo("a");
    }

    @ParameterizedTest
    @EnumSource
    void fastestFails_theNextIsCalledImmediately(Asking asking) throws Exception {
        a.failing(new IOException("down"));
        assertThat(outcome(asking.ask(service.fastest, "x"))).isEqualTo("b");
        assertThat(world.events(FailedOver.class)).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void allFail_callerGetsEachFailure(Asking asking) {
        for (Responder each : List.of(a, b, c)) {
            each.failing(new IOException(each + " is down"));
        }
        for (Mirror pool : List.of(service.fastest, service.limited, service.leastLoaded)) {
            assertThatThrownBy(() -> outcome(asking.ask(pool, "x")))
                    .isInstanceOf(ExecutionException.class)
                    .cause()
                    .isInstanceOfSatisfying(
                            AllInstancesFailedException.class,
                            all -> assertThat(all.failures()).hasSize(3));
        }
    }

    @ParameterizedTest
    @EnumSource
    void instanceHangs_callFailsOverAndTheInstanceIsEjected(Asking asking) throws Exception {
        for (int call = 0; call < 2; call++) {
            a.pending();
            CompletableFuture<String> result = asking.ask(service.limited, "x");
            a.awaitCall();
            world.time.advanceMillis(199);
            assertThat(result).isNotDone();
            world.time.advanceMillis(1);
            assertThat(outcome(result)).isEqualTo("b");
        }
        assertThat(world.events(FailedOver.class))
                .hasSize(2)
                .allSatisfy(each -> assertThat(each.failure())
                        .isInstanceOf(TimeoutException.class)
                        .hasMessageEndingWith(
                                " of a took longer than 200ms; raise Redundant.timeout if that is normal"));
        assertThat(world.events(InstanceEjected.class)).hasSize(1);
        assertThat(outcome(asking.ask(service.limited, "x"))).isEqualTo("b");
        assertThat(a.called).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    void resultIsRejected_theNextIsCalled(Asking asking) throws Exception {
        a.answering("bad a");
        assertThat(outcome(asking.ask(service.tested, "x"))).isEqualTo("b");
        assertThat(world.events(FailedOver.class))
                .singleElement()
                .satisfies(each -> assertThat(each.failure())
                        .isInstanceOf(ResultRejectedException.class)
                        .hasMessageContaining(" of a was not accepted by isGood"));
        assertThat(service.tested.size())
                .as("a number, which the test does not take")
                .isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void weights_determineTheSharesOfCalls(Asking asking) throws Exception {
        service.weights.put(b, 3);
        service.weights.put(c, 0);
        for (int i = 0; i < 80; i++) {
            outcome(asking.ask(service.weighted, "x"));
        }
        assertThat(a.called).isBetween(17, 23);
        assertThat(b.called).isBetween(57, 63);
        assertThat(c.called).isZero();
        a.failing(new IOException());
        b.failing(new IOException());
        assertThat(outcome(asking.ask(service.weighted, "x")))
                .as("nobody else is left")
                .isEqualTo("c");
    }

    @ParameterizedTest
    @EnumSource
    void onlyBackupsAreLeft_theyShareTheCalls(Asking asking) throws Exception {
        service.weights.put(b, 0);
        service.weights.put(c, 0);
        a.failing(new IOException());
        for (int i = 0; i < 600; i++) {
            outcome(asking.ask(service.weighted, "x"));
        }
        assertThat(b.called).isEqualTo(300);
        assertThat(c.called).isEqualTo(300);
    }

    @Test
    void memberReturnsNullInsteadOfAFuture_isNoAnswer() throws Exception {
        Mirror broken = (Mirror) Proxy.newProxyInstance(
                Mirror.class.getClassLoader(),
                new Class<?>[] {Mirror.class},
                (_, method, arguments) ->
                        method.getDeclaringClass() == Object.class ? method.invoke(a, arguments) : null);

        assertThat(outcome(new Service(broken, b).limited.future("x"))).isEqualTo("b");
    }

    @Test
    void memberHangsAndIgnoresInterrupts_exhaustsOnlyItsOwnThreadQuota() throws Exception {
        CompletableFuture<String> release = new CompletableFuture<>();
        Semaphore hanging = new Semaphore(0);
        Mirror hung = (Mirror) Proxy.newProxyInstance(
                Mirror.class.getClassLoader(), new Class<?>[] {Mirror.class}, (proxy, method, arguments) -> {
                    if (method.getDeclaringClass() == Object.class) {
                        return method.invoke(a, arguments);
                    }
                    hanging.release();
                    return release.join();
                });
        Mirror pool = new Service(hung, b).patient;
        System.setProperty("reknit/threads/max", "1");
        try {
            CompletableFuture<String> first = Asking.BLOCKING.ask(pool, "x");
            hanging.acquire();
            world.time.advanceMillis(200);
            assertThat(outcome(first)).isEqualTo("b");
            assertThat(outcome(Asking.BLOCKING.ask(pool, "x")))
                    .as("without any time passing")
                    .isEqualTo("b");
            assertThat(hanging.availablePermits()).isZero();
        } finally {
            System.clearProperty("reknit/threads/max");
            release.complete("late");
        }
    }

    @Test
    void negativeWeight_failsWithTheReason() {
        service.weights.put(b, -1);
        assertThatThrownBy(() -> service.weighted.fetch("x"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("Redundant.weight on PoolStrategyTest$Service.weighted returned -1 for b; it must return a"
                        + " number of 0 or more");
    }

    @Test
    void leastLoaded_busyInstanceGetsFewerCalls() {
        a.pending();
        List<CompletableFuture<String>> waiting = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            waiting.add(service.leastLoaded.future("x"));
        }
        // It wins only if it is drawn twice or against one that is as busy, which none is for long.
        assertThat(a.called).isBetween(1, 5);
        assertThat(b.called).isBetween(100, 200);
        a.answers.get().complete("a");
        assertThat(waiting).allMatch(CompletableFuture::isDone);
        a.answering("a");
        int before = a.called;
        for (int i = 0; i < 300; i++) {
            service.leastLoaded.future("x");
        }
        assertThat(a.called - before).as("no longer busy").isBetween(60, 150);
    }

    private static final class Shard implements Keyed {
        private final String name;

        Shard(String name) {
            this.name = name;
        }

        @Override
        public String of(String key) {
            return name;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @Test
    void key_staysWithItsInstance_andFewMoveWhenOneLeaves() {
        for (int i = 0; i < 4; i++) {
            service.keyed.add(new Shard("shard-" + i));
        }
        Map<String, String> before = new HashMap<>();
        Map<String, Integer> keys = new HashMap<>();
        for (int key = 0; key < 1_000; key++) {
            String shard = service.sticky.of("key" + key);
            assertThat(service.sticky.of("key" + key)).isEqualTo(shard);
            before.put("key" + key, shard);
            keys.merge(shard, 1, Integer::sum);
        }
        assertThat(keys.values()).hasSize(4).allMatch(count -> count > 200 && count < 300);
        service.keyed.remove(1);
        before.forEach((key, shard) -> {
            if (!shard.equals("shard-1")) {
                assertThat(service.sticky.of(key)).isEqualTo(shard);
            }
        });
    }

    @Test
    void callerIsInterrupted_instanceIsInterruptedToo() throws Exception {
        a.pending();
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        Thread caller = new Thread(() -> {
            try {
                service.limited.fetch("x");
            } catch (Throwable expected) {
                interrupted.complete(Thread.currentThread().isInterrupted());
            }
        });
        caller.start();
        a.awaitCall();
        caller.interrupt();
        assertThat(interrupted.get(10, TimeUnit.SECONDS)).isTrue();
        assertThat(a.interrupts.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
        assertThat(b.called).isZero();
    }

    @Test
    void callerCancels_allAttemptsAreCancelled() {
        CompletableFuture<String> first = a.pending();
        CompletableFuture<String> second = b.pending();
        CompletableFuture<String> result = service.fastest.future("x");
        world.time.advanceMillis(50);
        result.cancel(true);
        assertThat(first).isCancelled();
        assertThat(second).isCancelled();
        world.time.advanceMillis(1_000);
        assertThat(c.called).isZero();
        assertThat(world.events(InstanceEvent.Slow.class)).hasSize(1);
    }
}
