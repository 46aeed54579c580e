package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.RefusedCallException;
import dev.reknit.Retry;
import dev.reknit.Strategy;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.redundancy.Pool;
import dev.reknit.runtime.redundancy.PoolMXBean;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * How a {@code @Redundant} pool chooses its member, fails over, and ejects members. Its members are {@code a}, {@code
 * b} and {@code c}, in this order, and each returns its name. By default, five failures eject a member.
 */
@ReknitTest
class PoolCallsTest {
    private final Node a = new Node("a");
    private final Node b = new Node("b");
    private final Node c = new Node("c");
    private Service service;

    static final class NoSuchCustomer extends Exception {}

    interface Api {
        String find() throws IOException, NoSuchCustomer;

        CompletableFuture<String> later();

        @Idempotent(false)
        @Classify(connectsOnce = true)
        default String charge() throws IOException, NoSuchCustomer {
            return find();
        }

        String refund() throws IOException, NoSuchCustomer;
    }

    static final class Node implements Api {
        final String name;
        final AtomicInteger calls = new AtomicInteger();
        volatile Callable<?> action = () -> null;
        boolean hangs;

        Node(String name) {
            this.name = name;
        }

        void failWith(Supplier<Exception> failure) {
            action = () -> {
                throw failure.get();
            };
        }

        @Override
        public String find() throws IOException, NoSuchCustomer {
            calls.incrementAndGet();
            try {
                action.call();
                return name;
            } catch (IOException | NoSuchCustomer declared) {
                throw declared;
            } catch (Exception other) {
                throw new IOException(other);
            }
        }

        @Override
        @Idempotent(false)
        public String refund() throws IOException, NoSuchCustomer {
            return find();
        }

        @Override
        public CompletableFuture<String> later() {
            calls.incrementAndGet();
            return hangs ? new CompletableFuture<>() : CompletableFuture.completedFuture(name);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static class Service {
        final List<Node> all;

        @Redundant(from = "all")
        @Idempotent
        Api api;

        @Redundant(from = "all", timeout = 300)
        @Idempotent
        Api timed;

        @Redundant(from = "all", timeout = 1500, failOn = ConnectException.class, skipOn = TimeoutException.class)
        @Idempotent
        Api strict;

        @Redundant(from = "all", skipOn = NoSuchCustomer.class)
        @Idempotent
        Api skipping;

        @Redundant(from = "all", rethrow = true)
        @Idempotent
        Api rethrowing;

        @Redundant(from = "all", maxAttempts = 3)
        @Idempotent
        Api limited;

        @Redundant(from = "all", budget = "api", budgetRatio = 0.1, budgetFloor = 0)
        @Idempotent
        Api budgeted;

        @Redundant(from = "all", failBack = false, ejectAfter = 1)
        @Idempotent
        Api sticky;

        @Redundant(from = "all", strategy = Strategy.VOTE)
        Api vote;

        Service(List<Node> all) {
            this.all = all;
        }

        @Retry(maxRetries = 2)
        @Timeout(200)
        String get() throws Exception {
            return api.find();
        }

        @Timeout(200)
        CompletableFuture<String> getLater(UnaryOperator<CompletableFuture<String>> chain) {
            return chain.apply(api.later());
        }

        @Retry(maxRetries = 1, retryOn = IOException.class)
        @Fallback(fallbackMethod = "offline", applyOn = IOException.class)
        String guarded() throws IOException, NoSuchCustomer {
            return api.find();
        }

        String offline(IOException failure) {
            return "offline";
        }
    }

    @BeforeEach
    void create() {
        service = new Service(List.of(a, b, c));
    }

    @Test
    void timeout_doesNotExecuteAPaymentTwice(VirtualTime time) {
        for (Callable<String> call :
                List.<Callable<String>>of(service.strict::find, service.timed::charge, service.timed::refund)) {
            a.action = () -> {
                time.advance(Duration.ofSeconds(4));
                return null;
            };
            assertThatThrownBy(call::call).isInstanceOf(TimeoutException.class);
            Eventually.idle();
        }
        assertThatThrownBy(service.vote::charge).isInstanceOf(RefusedCallException.class);
        assertThat(b.calls).hasValue(0);
    }

    @Test
    void readsAndWrites_haveDifferentRules() throws Exception {
        a.failWith(IOException::new);
        assertThat(service.api.find()).isEqualTo("b");
        assertThatThrownBy(service.api::charge).isInstanceOf(IOException.class);
        a.failWith(ConnectException::new);
        assertThat(service.api.charge()).isEqualTo("b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void memberUsesUpTheDeadline_laterCallsAvoidIt(boolean interruptible, VirtualTime time) throws Exception {
        a.action = () -> {
            time.advance(Duration.ofSeconds(1));
            if (interruptible) {
                new Semaphore(0).acquire();
            }
            return null;
        };
        assertThatThrownBy(service::get).isInstanceOf(TimeoutException.class);
        for (int i = 0; i < 11; i++) {
            assertThat(service.get()).isEqualTo("b");
        }
        assertThat(a.calls).hasValue(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stageUsesUpTheDeadline_laterCallsAvoidIt(boolean chained, VirtualTime time) {
        a.hangs = true;
        for (int i = 0; i < 8; i++) {
            service.getLater(stage -> chained ? stage.thenApply(String::strip) : stage);
            time.advance(Duration.ofSeconds(1));
        }
        assertThat(a.calls).hasValue(5);
        assertThat(b.calls).hasValue(3);
    }

    @Test
    void twoOfThreeHang_callsStopPayingTheTimeout_andBothReturn(VirtualTime time) throws Exception {
        a.hangs = true;
        b.hangs = true;
        for (int i = 0; i < 20; i++) {
            assertThat(time.await(service.timed.later())).isEqualTo("c");
        }
        assertThat(time.now()).isEqualTo(Duration.ofMillis(5 * 600));
        b.hangs = false;
        time.advance(Duration.ofSeconds(30));
        assertThat(time.await(service.timed.later())).isEqualTo("b");
        a.hangs = false;
        time.advance(Duration.ofSeconds(60));
        assertThat(time.await(service.timed.later())).isEqualTo("a");
    }

    @Test
    void declaredException_ejectsOnlyIfAnotherMemberSucceeds(RecordedEvents events) throws Exception {
        service.all.forEach(each -> each.failWith(NoSuchCustomer::new));
        for (int i = 0; i < 10; i++) {
            assertThatThrownBy(service.api::find).isInstanceOf(AllInstancesFailedException.class);
            assertThatThrownBy(service.rethrowing::find)
                    .isInstanceOfSatisfying(
                            NoSuchCustomer.class,
                            own -> assertThat(own.getSuppressed()).hasSize(2));
        }
        assertThat(events.codes()).doesNotContain("INSTANCE_EJECTED");
        b.action = () -> null;
        for (int i = 0; i < 5; i++) {
            service.api.find();
        }
        assertThat(events.codes()).contains("INSTANCE_EJECTED");
    }

    @Test
    void outerPolicies_seeTheMembersFailures() throws Exception {
        service.all.forEach(each -> each.failWith(ConnectException::new));
        assertThat(service.guarded()).isEqualTo("offline");
        assertThat(a.calls).hasValue(2);
        service.all.forEach(each -> each.failWith(NoSuchCustomer::new));
        assertThatThrownBy(service::guarded).isInstanceOf(AllInstancesFailedException.class);
    }

    @Test
    void skippedException_endsConsecutiveFailures() {
        a.failWith(() -> a.calls.get() % 20 == 0 ? new IOException() : new NoSuchCustomer());
        for (int i = 0; i < 200; i++) {
            catchThrowable(service.skipping::find);
        }
        assertThat(b.calls).hasValue(10);
    }

    @ParameterizedTest
    @CsvSource({"false,600", "true,220"})
    void overloadedMembers_getALimitedNumberOfAttempts(boolean budgeted, int attempts) {
        Service large = new Service(
                IntStream.range(0, 50).mapToObj(i -> new Node("n" + i)).toList());
        large.all.forEach(each -> each.failWith(IOException::new));
        for (int i = 0; i < 200; i++) {
            assertThatThrownBy((budgeted ? large.budgeted : large.limited)::find)
                    .isInstanceOf(AllInstancesFailedException.class);
        }
        assertThat(large.all.stream().mapToInt(each -> each.calls.get()).sum()).isEqualTo(attempts);
    }

    @Test
    void configuration_appliesAtRunTime_unlessInvalid(VirtualTime time, RecordedEvents events) throws Exception {
        String key = Service.class.getName() + "/api/Redundant/";
        assertThat(service.api.find()).isEqualTo("a");
        Reknit.configuration().set(key + "strategy", "ROUND_ROBIN");
        assertThat(List.of(service.api.find(), service.api.find(), service.api.find()))
                .containsExactly("a", "b", "c");
        Reknit.configuration().set(key + "timeout", "20s");
        a.hangs = true;
        assertThat(time.await(service.api.later())).isIn("b", "c");
        assertThat(time.now()).isEqualTo(Duration.ofSeconds(20));
        Reknit.configuration().set(key + "maxAttempts", "-1");
        assertThat(service.api.find()).isEqualTo("b");
        assertThat(events.of(Event.PlanRejected.class)).hasSize(1);
    }

    @Test
    void configuration_reachesMethodsOfTheInterface_butNoGeneralSwitchDisablesAPool() throws Exception {
        a.failWith(IOException::new);
        Reknit.configuration().set("reknit/enabled", "false");
        Reknit.configuration().set(Service.class.getName() + "/limited/enabled", "false");
        assertThat(service.api.find()).isEqualTo("b");
        assertThatThrownBy(service.limited::find).isInstanceOf(IOException.class);
        Reknit.configuration().set(Api.class.getName() + "/find/Idempotent/value", "false");
        assertThatThrownBy(service.api::find).isInstanceOf(IOException.class);
    }

    @Test
    void operator_drainsAndPrefers() throws Exception {
        Pool pool = Pool.of(service.api);
        assertThat(service.api.find()).isEqualTo("a");
        PoolMXBean bean =
                Environment.current().states().all(PoolMXBean.class).get(0).state();
        bean.drain("a");
        assertThat(service.api.find()).isEqualTo("b");
        bean.prefer("c");
        assertThat(service.api.later()).isCompletedWithValue("c");
        pool.drain("c");
        assertThatThrownBy(() -> pool.drain("b")).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> bean.drain("x")).hasMessageContaining("[a, b, c]");
        b.failWith(IOException::new);
        assertThatThrownBy(service.api::find).isInstanceOf(AllInstancesFailedException.class);
        assertThat(bean.getMembers()).contains("a: DRAINED");
        bean.resume("a");
        bean.resume("c");
        bean.clearPreference();
        assertThat(service.api.find()).isEqualTo("a");
    }

    @Test
    void withoutFailBack_callsStayOnTheStandby(VirtualTime time) throws Exception {
        a.failWith(IOException::new);
        assertThat(service.sticky.find()).isEqualTo("b");
        a.action = () -> null;
        time.advance(Duration.ofHours(1));
        assertThat(service.sticky.find()).isEqualTo("b");
        b.failWith(IOException::new);
        assertThat(service.sticky.find()).isEqualTo("a");
    }
}
