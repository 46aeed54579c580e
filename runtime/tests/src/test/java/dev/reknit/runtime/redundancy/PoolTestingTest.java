package dev.reknit.runtime.redundancy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.Idempotent;
import dev.reknit.Probe;
import dev.reknit.Redundant;
import dev.reknit.runtime.Environment;
import dev.reknit.testkit.Chaos;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/** The testkit injects faults into pool members and stops their probes; settings tune the probes. */
@ReknitTest
class PoolTestingTest {
    private static final String FIELD = Shop.class.getName() + "/probed/Probe/";
    private static final String METHOD = Node.class.getName() + "/isUp/Probe/";
    private static final Shop OF_ALL_TESTS = new Shop();

    interface Mirror {
        String fetch();

        default CompletableFuture<String> later() {
            return CompletableFuture.completedFuture(fetch());
        }
    }

    interface Node extends Mirror {
        @Probe(interval = 100)
        default boolean isUp() {
            return true;
        }
    }

    record Named(String fetch) implements Node {
        @Override
        public String toString() {
            return fetch;
        }
    }

    @SuppressWarnings("NullAway.Init") // The weaver assigns the pools.
    static class Shop {
        final List<Node> nodes = List.of(new Named("north"), new Named("south"));

        @Redundant(from = "nodes")
        @Idempotent
        Mirror mirror;

        @Redundant(from = "nodes", timeout = 500)
        @Idempotent
        Mirror timed;

        @Redundant(from = "nodes")
        @Idempotent
        Node probed;
    }

    private final Shop shop = new Shop();

    @Test
    void faultOnTheField_affectsOnlyThatPool(Chaos chaos) {
        assertThat(shop.mirror.fetch()).isEqualTo("north");
        chaos.in(Shop.class, "mirror").first(1).fail(IllegalStateException::new);
        assertThat(shop.probed.fetch()).isEqualTo("north");
        assertThat(shop.mirror.fetch()).isEqualTo("south");
        assertThat(shop.mirror.fetch()).isEqualTo("north");
        assertThat(chaos.struck()).isEqualTo(1);
    }

    @Test
    void faultOnTheInterface_affectsEveryMember(Chaos chaos) {
        chaos.in(Mirror.class, "fetch").fail(IllegalStateException::new);
        assertThatThrownBy(shop.mirror::fetch).isInstanceOf(AllInstancesFailedException.class);
        assertThat(shop.mirror.later()).isCompletedWithValue("north");
        assertThat(chaos.struck()).isEqualTo(2);
    }

    @Test
    void faultOnOneMember_ejectsIt(Chaos chaos, RecordedEvents events) {
        chaos.in(Mirror.class).member("north").fail(IllegalStateException::new);
        for (int i = 0; i < 10; i++) {
            assertThat(shop.mirror.fetch()).isEqualTo("south");
        }
        assertThat(chaos.struck()).isEqualTo(5);
        assertThat(events.codes()).contains("INSTANCE_EJECTED");
    }

    @Test
    void memberThatHangs_failsOverAtTheTimeout(Chaos chaos, VirtualTime time) throws Exception {
        chaos.in(Shop.class, "timed").member("north").hang();
        assertThat(time.await(shop.timed.later())).isEqualTo("south");
        assertThat(time.now()).isEqualTo(Duration.ofMillis(500));
    }

    @RepeatedTest(2)
    void probes_endWithTheTest_andStartAgainInTheNext(VirtualTime time) {
        assertThat(OF_ALL_TESTS.probed.fetch()).isEqualTo("north");
        assertThat(time.pending()).contains(Duration.ofMillis(100));
    }

    @Test
    void settings_tuneTheProbe_andThoseOfItsMethodWin(VirtualTime time) {
        Environment.current().configuration().set(FIELD + "interval", "3s");
        assertThat(shop.probed.fetch()).isEqualTo("north");
        assertThat(time.pending()).contains(Duration.ofSeconds(3)).doesNotContain(Duration.ofMillis(100));

        Environment.current().configuration().set(METHOD + "interval", "7s");
        assertThat(new Shop().probed.fetch()).isEqualTo("north");
        assertThat(time.pending()).contains(Duration.ofSeconds(7));
    }

    @Test
    void disabledProbe_schedulesNothing(VirtualTime time) {
        Environment.current().configuration().set(FIELD + "enabled", "false");
        assertThat(shop.probed.fetch()).isEqualTo("north");
        assertThat(time.pending()).isEmpty();
    }

    @Test
    void invalidSetting_isReported_andTheAnnotationApplies(VirtualTime time, RecordedEvents events) {
        Environment.current().configuration().set(FIELD + "fall", "0");
        assertThat(shop.probed.fetch()).isEqualTo("north");
        assertThat(time.pending()).contains(Duration.ofMillis(100));
        assertThat(events.all()).anyMatch(each -> each.toString().contains("Probe.fall = 0"));
    }
}
