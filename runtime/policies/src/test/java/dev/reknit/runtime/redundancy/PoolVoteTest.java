package dev.reknit.runtime.redundancy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.NoMajorityException;
import dev.reknit.NoMajorityException.Answer;
import dev.reknit.Redundant;
import dev.reknit.Strategy;
import dev.reknit.runtime.event.Event.InstanceEjected;
import dev.reknit.runtime.event.Event.InstanceReturned;
import dev.reknit.runtime.event.InstanceEvent;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A pool with {@code Strategy.VOTE} returns the answer of the majority, and ejects instances that dissent. */
class PoolVoteTest {
    private final World world = new World();
    private final Responder a = new Responder("a").answering("yes");
    private final Responder b = new Responder("b").answering("yes");
    private final Responder c = new Responder("c").answering("yes");
    private final Service service = new Service();

    @AfterEach
    void unbind() {
        world.close();
    }

    interface Sensor {
        double read();
    }

    private final class Service {
        private final List<Mirror> mirrors = List.of(a, b, c);
        private List<Sensor> sensors = List.of();
        private double heavy = 1;

        @Redundant(from = "mirrors", strategy = Strategy.VOTE, failOn = IOException.class, ejectAfter = 2)
        final Mirror votes =
                (Mirror) RedundantField.create(MethodHandles.lookup(), "votes").instance(this);

        @Redundant(from = "mirrors", strategy = Strategy.VOTE, agree = "sameLetter", weight = "weight")
        final Mirror loose =
                (Mirror) RedundantField.create(MethodHandles.lookup(), "loose").instance(this);

        @Redundant(from = "sensors", strategy = Strategy.VOTE, tolerance = 0.11)
        final Sensor sensor =
                (Sensor) RedundantField.create(MethodHandles.lookup(), "sensor").instance(this);

        private boolean sameLetter(String one, String other) {
            return one.charAt(0) == other.charAt(0);
        }

        private double weight(Mirror mirror) {
            return mirror == a ? heavy : 1;
        }
    }

    private static String outcome(CompletableFuture<String> result) throws Exception {
        return result.get(10, TimeUnit.SECONDS);
    }

    private static <T extends Throwable> T failure(Class<T> type, CompletableFuture<String> result) {
        return type.cast(catchThrowableOfType(ExecutionException.class, () -> outcome(result))
                .getCause());
    }

    @ParameterizedTest
    @EnumSource
    void majorityIsReached_callerDoesNotWaitForTheRest(Asking asking) throws Exception {
        c.pending();
        assertThat(outcome(asking.ask(service.votes, "x"))).isEqualTo("yes");
        c.awaitCall();
        world.time.advanceMillis(100);
        if (asking == Asking.BLOCKING) {
            assertThat(c.interrupts.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
        } else {
            assertThat(c.answers.get()).isCancelled();
        }
    }

    @ParameterizedTest
    @EnumSource
    void oneDissents_isReportedAndEjectedUntilItsTrial(Asking asking) throws Exception {
        a.answering("no");
        assertThat(outcome(asking.ask(service.votes, "x"))).isEqualTo("yes");
        String method = asking == Asking.BLOCKING ? "fetch" : "future";
        a.awaitCall();
        world.await(InstanceEjected.class);
        assertThat(world.events(InstanceEvent.Dissented.class)).singleElement().satisfies(event -> {
            assertThat(List.of(event.answer(), event.majority())).containsExactly("no", "yes");
            assertThat(event.toString()).doesNotContain("yes");
        });
        assertThat(world.log().get(0))
                .isEqualTo("code=INSTANCE_DISSENTED at=PoolVoteTest$Service.votes method=" + method + " instance=a");
        assertThat(outcome(asking.ask(service.votes, "x"))).isEqualTo("yes");
        assertThat(a.called).isEqualTo(1);
        a.answering("yes");
        world.time.advanceMillis(30_000);
        assertThat(outcome(asking.ask(service.votes, "x"))).isEqualTo("yes");
        world.await(InstanceReturned.class);
    }

    @ParameterizedTest
    @EnumSource
    void noMajority_callerGetsAllAnswers(Asking asking) {
        a.answering("token-a");
        b.answering("token-b");
        c.failing(new IOException("down"));
        NoMajorityException failure = failure(NoMajorityException.class, asking.ask(service.votes, "x"));
        assertThat(failure.answers()).extracting(Answer::instance).containsExactlyInAnyOrder("a", "b", "c");
        assertThat(failure)
                .hasMessageContaining("PoolVoteTest$Service.votes: the answers to ")
                .hasMessageContainingAll("a: answer ", "answer 1", "answer 2")
                .hasMessageNotContaining("token")
                .hasMessageContaining(" failed: ")
                .hasRootCauseMessage("down");
        assertThat(world.events(InstanceEjected.class))
                .as("nobody knows who is right")
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void allFail_callerGetsEachFailure(Asking asking) {
        for (Responder each : List.of(a, b, c)) {
            each.failing(new IOException(each + " is down"));
        }
        assertThat(failure(AllInstancesFailedException.class, asking.ask(service.votes, "x"))
                        .failures())
                .hasSize(3);
    }

    @ParameterizedTest
    @EnumSource
    void othersReachNoMajority_ejectedInstanceIsCalled(Asking asking) throws Exception {
        a.failing(new IOException("down"));
        for (int i = 0; i < 2; i++) {
            outcome(asking.ask(service.votes, "x"));
        }
        world.await(InstanceEjected.class);
        a.answering("yes");
        b.answering("no");
        assertThat(outcome(asking.ask(service.votes, "x"))).isEqualTo("yes");
    }

    @ParameterizedTest
    @EnumSource
    void failureMeantForTheCaller_countsAsAVote(Asking asking) {
        a.failing(new IllegalArgumentException("no such name"));
        b.failing(new IllegalArgumentException("no such name"));
        assertThat(failure(IllegalArgumentException.class, asking.ask(service.votes, "x")))
                .hasMessage("no such name");
    }

    @ParameterizedTest
    @EnumSource
    void votesHaveWeights_andTheMethodComparesThem(Asking asking) throws Exception {
        a.answering("alone");
        b.answering("yes");
        c.answering("yea");
        assertThat(outcome(asking.ask(service.loose, "x"))).startsWith("ye");
        service.heavy = 2.5;
        world.time.advanceMillis(30_000);
        assertThat(outcome(asking.ask(service.loose, "x"))).isEqualTo("alone");
    }

    @Test
    void numbersWithinTheTolerance_agreeOnAValueInTheirRange() {
        service.sensors = List.of(() -> 1.0, () -> 1.2, () -> 1.1);
        assertThat(service.sensor.read()).isBetween(1.0, 1.2);
        service.sensors = List.of(() -> 1.0, () -> 5.0, () -> 9.0);
        assertThat(catchThrowableOfType(NoMajorityException.class, service.sensor::read)
                        .answers())
                .hasSize(3);
    }
}
