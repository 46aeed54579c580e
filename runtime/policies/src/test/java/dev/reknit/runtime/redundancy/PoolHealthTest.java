package dev.reknit.runtime.redundancy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Strategy;
import dev.reknit.runtime.event.Event.InstanceEjected;
import dev.reknit.runtime.event.InstanceEvent.Outlying;
import dev.reknit.runtime.event.PoolEvent.Panicked;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When instances are withheld from calls for reasons other than consecutive failures. */
class PoolHealthTest {
    private final World world = new World();
    private final List<Responder> mirrors = new CopyOnWriteArrayList<>(
            IntStream.range(0, 5).mapToObj(i -> new Responder("m" + i)).toList());
    private final Service service = new Service();

    @AfterEach
    void unbind() {
        world.close();
    }

    private final class Service {
        private final List<Responder> all = mirrors;

        @Redundant(
                from = "all",
                strategy = Strategy.ROUND_ROBIN,
                ejectAfter = 0,
                outlierFactor = 1.9,
                outlierInterval = 1_000,
                outlierCalls = 20)
        @Idempotent
        final Mirror rated = field("rated");

        @Redundant(from = "all", strategy = Strategy.ROUND_ROBIN, slowStart = 10_000, ejectAfter = 1)
        @Idempotent
        final Mirror spared = field("spared");

        @Redundant(
                from = "all",
                strategy = Strategy.ROUND_ROBIN,
                ejectAfter = 1,
                maxEjectedPercent = 100,
                panicPercent = 50)
        @Idempotent
        final Mirror panicking = field("panicking");

        private Mirror field(String name) {
            return (Mirror) RedundantField.create(MethodHandles.lookup(), name).instance(this);
        }
    }

    /** Makes round-robin calls, and ignores their failures. */
    private void call(Asking asking, Mirror pool, int times) {
        for (int i = 0; i < times; i++) {
            if (asking == Asking.ASYNCHRONOUS) {
                pool.future("x");
                continue;
            }
            try {
                pool.fetch("x");
            } catch (IOException | AllInstancesFailedException failed) {
                assertThat(failed).isNotNull();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void instanceFailsMoreOftenThanTheOthers_isEjected(Asking asking) {
        Responder flaky = mirrors.get(2);
        for (int i = 0; i < 30; i++) {
            flaky.answering("m2");
            call(asking, service.rated, 5);
            flaky.failing(new IOException("flaky"));
            call(asking, service.rated, 5);
        }
        assertThat(world.events(Outlying.class)).isEmpty();
        world.time.advanceMillis(1_000);
        call(asking, service.rated, 1);
        assertThat(world.events(Outlying.class)).singleElement().satisfies(each -> {
            assertThat(each.instance()).isEqualTo("m2");
            assertThat(each.successPercent()).isBetween(45.0, 55.0);
            assertThat(each.meanPercent()).isBetween(89.0, 91.0);
        });
        assertThat(world.events(InstanceEjected.class)).hasSize(1);
        int before = flaky.called;
        call(asking, service.rated, 20);
        assertThat(flaky.called).isEqualTo(before);
    }

    @ParameterizedTest
    @EnumSource
    void allFailAlike_nobodyIsEjected(Asking asking) {
        for (int i = 0; i < 60; i++) {
            for (Responder each : mirrors) {
                if (i % 2 == 0) {
                    each.failing(new IOException("all are flaky"));
                } else {
                    each.answering("fine");
                }
            }
            call(asking, service.rated, 5);
        }
        world.time.advanceMillis(1_000);
        call(asking, service.rated, 5);
        assertThat(world.events(InstanceEjected.class)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void readmittedInstance_getsFewCallsAtFirst(Asking asking) {
        Responder back = mirrors.get(1);
        back.failing(new IOException("down"));
        call(asking, service.spared, 5);
        back.answering("m1");
        world.time.advanceMillis(30_000);
        call(asking, service.spared, 50);
        int cold = back.called;
        call(asking, service.spared, 410);
        assertThat(back.called - cold).as("a tenth of the share of the others").isBetween(5, 15);
        world.time.advanceMillis(5_000);
        int half = back.called;
        call(asking, service.spared, 450);
        assertThat(back.called - half).isBetween(40, 60);
        world.time.advanceMillis(5_000);
        int warm = back.called;
        call(asking, service.spared, 500);
        assertThat(back.called - warm).isBetween(95, 105);
    }

    @ParameterizedTest
    @EnumSource
    void instanceJoins_getsFewCallsAtFirst(Asking asking) {
        call(asking, service.spared, 5);
        Responder joined = new Responder("m5");
        mirrors.add(joined);
        call(asking, service.spared, 510);
        assertThat(joined.called).isBetween(5, 15);
    }

    @ParameterizedTest
    @EnumSource
    void fewerInUseThanThePanicPercent_ejectedInstancesGetCallsToo(Asking asking) {
        for (Responder each : mirrors.subList(0, 2)) {
            each.failing(new IOException("down"));
        }
        call(asking, service.panicking, 10);
        int before = mirrors.get(0).called;
        call(asking, service.panicking, 20);
        assertThat(mirrors.get(0).called).as("three of five are enough").isEqualTo(before);
        assertThat(world.events(Panicked.class)).isEmpty();

        mirrors.get(2).failing(new IOException("down"));
        call(asking, service.panicking, 20);
        assertThat(mirrors.get(0).called).isGreaterThan(before);
        assertThat(world.events(Panicked.class)).hasSize(1);
    }
}
