package dev.reknit.runtime.redundancy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.runtime.event.Event.InstanceEjected;
import dev.reknit.runtime.event.InstanceEvent;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.view.PoolView;
import dev.reknit.runtime.view.PoolView.State;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The views and events of a pool agree with what its calls experience. */
@ReknitTest
@SuppressWarnings("NullAway.Init") // The weaver assigns the pools.
class PoolOutageTest {
    private final Server a = new Server("a");
    private final Server b = new Server("b");
    private final Server c = new Server("c");
    final List<Server> servers = List.of(a, b, c);

    @Redundant(from = "servers")
    @Idempotent
    Api api;

    @Redundant(from = "servers", ejectAfter = 0)
    @Idempotent
    Api neverEjecting;

    @Redundant(from = "servers", maxAttempts = 1)
    @Idempotent
    Api singleAttempt;

    class Probed {
        final List<Server> members = servers;

        @Redundant(from = "members", probe = "probe", ejectionTime = 300_000)
        @Idempotent
        Api pool;

        void probe(Api member) {
            if (((Server) member).failsProbes) {
                throw new IllegalStateException(
                        "no connection", new ConnectException("refused: db://ann:hunter2@host"));
            }
        }
    }

    interface Api {
        String read();

        default CompletableFuture<String> readLater() {
            return CompletableFuture.supplyAsync(this::read, Runnable::run);
        }

        @Idempotent(false)
        default String pay() {
            return read();
        }
    }

    static final class Server implements Api {
        final String name;
        volatile boolean failsProbes;
        boolean failsCalls;

        Server(String name) {
            this.name = name;
        }

        @Override
        public String read() {
            if (failsCalls) {
                throw new IllegalStateException("timed out");
            }
            return name;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"blocking", "stage", "not idempotent"})
    void everyCallFails_noMemberIsInUse_andEachChangeIsReportedOnce(String kind, RecordedEvents events)
            throws Throwable {
        ThrowingCallable call = switch (kind) {
            case "blocking" -> api::read;
            case "stage" -> () -> api.readLater().join();
            default -> api::pay;
        };
        failCalls(true);
        repeat(200, call);
        assertThat(Pool.of(api).members())
                .map(PoolView.Member::state)
                .containsExactly(State.EJECTED, State.ON_TRIAL, State.ON_TRIAL);

        failCalls(false);
        call.call();
        call.call();
        assertThat(codes(events, "(INSTANCE|POOL).*"))
                .containsExactly(
                        "INSTANCE_EJECTED", "INSTANCE_DEMOTED", "INSTANCE_DEMOTED", "POOL_FAILED", "POOL_RECOVERED");
    }

    @Test
    void poolThatNeverEjects_reportsItsOutageToo(RecordedEvents events) {
        failCalls(true);
        repeat(20, neverEjecting::read);
        failCalls(false);
        neverEjecting.read();
        assertThat(codes(events, "(INSTANCE|POOL).*")).containsExactly("POOL_FAILED", "POOL_RECOVERED");
    }

    @Test
    void oneBadRequestOrOneBadMember_isNoOutage(RecordedEvents events) {
        failCalls(true);
        repeat(1, api::read);
        failCalls(false);
        a.failsCalls = true;
        repeat(20, api::read);
        repeat(20, singleAttempt::read);
        assertThat(codes(events, "POOL.*")).isEmpty();
    }

    @Test
    void probesPassWhileCallsFail_poolStaysFailed_andTheEjectionContinues(RecordedEvents events, VirtualTime time) {
        Api pool = new Probed().pool;
        failCalls(true);
        repeat(20, pool::read);
        time.advance(Duration.ofMinutes(1));
        assertThat(codes(events, "POOL.*")).containsExactly("POOL_FAILED");
        assertThat(Pool.of(pool).members().get(0).state()).isEqualTo(State.EJECTED);
    }

    @Test
    void ejectedMemberComesUp_isPreferredToThoseThatAreDown(RecordedEvents events, VirtualTime time) {
        Api pool = new Probed().pool;
        pool.read();
        a.failsProbes = true;
        b.failsProbes = true;
        time.advance(Duration.ofSeconds(20));
        c.failsCalls = true;
        c.failsProbes = true;
        repeat(5, pool::read);
        time.advance(Duration.ofSeconds(20));

        c.failsCalls = false;
        c.failsProbes = false;
        time.advance(Duration.ofSeconds(20));
        assertThat(pool.read()).isEqualTo("c");
        assertThat(events.only(InstanceEjected.class).left()).isZero();
        assertThat(codes(events, "POOL.*")).containsExactly("POOL_FAILED", "POOL_RECOVERED");
        assertThat(events.of(InstanceEvent.Down.class).get(0).reason())
                .contains("no connection; caused by java.net.ConnectException: refused")
                .doesNotContain("hunter2");
    }

    @Test
    void ejectedMemberComesUpBeforeItCanServe_callsStayWithTheHealthyOne(VirtualTime time) {
        Api pool = new Probed().pool;
        a.failsCalls = true;
        repeat(5, pool::read);
        a.failsProbes = true;
        time.advance(Duration.ofSeconds(20));
        a.failsProbes = false;
        time.advance(Duration.ofSeconds(20));
        assertThat(pool.pay()).isEqualTo("b");
    }

    @Test
    void outageIsOver_idleStandbysAreInUseAgain(RecordedEvents events, VirtualTime time) {
        failCalls(true);
        repeat(20, api::read);
        failCalls(false);
        time.advance(Duration.ofMinutes(1));
        assertThat(api.read()).isEqualTo("a");
        assertThat(Pool.of(api).members()).map(PoolView.Member::state).containsOnly(State.IN_USE);

        a.failsCalls = true;
        repeat(5, api::read);
        assertThat(events.of(InstanceEjected.class)).map(InstanceEjected::left).containsExactly(2, 2);
    }

    @Test
    void callIsNotRepeated_eventNamesMethodInstanceAndFailure(RecordedEvents events) {
        a.failsCalls = true;
        repeat(1, api::pay);
        assertThat(events.valuesOf(RuntimeCode.REPEAT_WITHHELD))
                .containsEntry("at", "PoolOutageTest.api")
                .containsEntry("method", "pay")
                .containsEntry("instance", "a")
                .containsEntry("failure", "java.lang.IllegalStateException: timed out");
    }

    private void failCalls(boolean fails) {
        servers.forEach(each -> each.failsCalls = fails);
    }

    /** Returns the codes of the events so far that match a pattern, in order. */
    private static List<String> codes(RecordedEvents events, String regex) {
        return events.codes().stream().filter(each -> each.matches(regex)).toList();
    }

    private static void repeat(int times, ThrowingCallable call) {
        for (int i = 0; i < times; i++) {
            Throwable unused = catchThrowable(call);
        }
    }
}
