package dev.reknit.runtime.redundancy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.reknit.Idempotent;
import dev.reknit.Probe;
import dev.reknit.Redundant;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.InstanceEvent.Down;
import dev.reknit.runtime.event.InstanceEvent.Up;
import java.lang.invoke.MethodHandles;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A {@code @Probe} withholds calls from an instance while it is down.
 *
 * <p>The later tests examine the detection by <i>phi</i>, a suspicion that grows with the time since the last
 * successful probe. The numbers of a {@code ProbePlan} are its interval, timeout, rise, fall and threshold of phi.
 */
class ProbeTest {
    private final World world = new World();

    @AfterEach
    void unbind() {
        world.close();
    }

    /** An instance that reports whether it is up; a test can wait for its next probe. */
    private static final class Node implements Alive, Impatient {
        private final String name;
        private final Semaphore probes = new Semaphore(0);
        private volatile boolean up = true;
        private volatile boolean hangs;

        Node(String name) {
            this.name = name;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public CompletableFuture<String> later() {
            return CompletableFuture.completedFuture(name);
        }

        @Override
        public boolean isUp() throws InterruptedException {
            probes.release();
            if (hangs) {
                new Semaphore(0).acquire();
            }
            return up;
        }

        void awaitProbe() throws InterruptedException {
            assertThat(probes.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
        }

        @Override
        public String toString() {
            return name;
        }
    }

    interface Alive {
        String name();

        CompletableFuture<String> later();

        @Probe(interval = 1_000, timeout = 1, timeoutUnit = ChronoUnit.DAYS, rise = 2, fall = 2)
        boolean isUp() throws InterruptedException;
    }

    interface Impatient {
        String name();

        @Probe(interval = 1_000, timeout = 500, fall = 2)
        boolean isUp() throws InterruptedException;
    }

    interface Listening {
        @Probe(interval = 1_000, fall = 1)
        InetSocketAddress address();

        default String name() {
            return "port " + address().getPort();
        }
    }

    interface Serving {
        @Probe(interval = 1_000, timeout = 60_000, fall = 1, rise = 1)
        URI health();

        default String name() {
            return "serving";
        }
    }

    interface Wrong {
        @Probe
        String text();
    }

    interface OutOfRange {
        @Probe(interval = 0, phi = -1)
        boolean isUp();
    }

    private static final class Service<T> {
        private final List<T> nodes;

        @Redundant(from = "nodes")
        @Idempotent
        Alive alive;

        @Redundant(from = "nodes")
        @Idempotent
        Impatient impatient;

        @Redundant(from = "nodes")
        @Idempotent
        Listening listening;

        @Redundant(from = "nodes")
        @Idempotent
        Serving serving;

        @Redundant(from = "nodes")
        @Idempotent
        Wrong wrong;

        @Redundant(from = "nodes")
        @Idempotent
        OutOfRange outOfRange;

        Service(List<T> nodes) {
            this.nodes = nodes;
        }

        <F> F field(Class<F> type, String name) {
            return type.cast(RedundantField.create(MethodHandles.lookup(), name).instance(this));
        }
    }

    /** Advances the time until such an event occurs; probes run on their own threads. */
    private void passUntil(Class<? extends Event> type) {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (world.events(type).isEmpty()) {
            assertThat(System.nanoTime() - end).isNegative();
            world.time.advanceMillis(1_000);
            Thread.yield();
        }
    }

    @Test
    void instanceIsDown_getsNoCallsUntilItIsUp() throws Exception {
        Node a = new Node("a");
        Node b = new Node("b");
        Alive pool = new Service<>(List.of(a, b)).field(Alive.class, "alive");
        assertThat(pool.name()).isEqualTo("a");
        a.up = false;
        passUntil(Down.class);
        assertThat(world.events(Down.class))
                .singleElement()
                .satisfies(
                        each -> assertThat(each.reason()).isEqualTo("java.io.IOException: the probe returned false"));
        assertThat(pool.name()).isEqualTo("b");
        assertThat(pool.later()).isCompletedWithValue("b");
        a.up = true;
        passUntil(Up.class);
        assertThat(pool.name()).isEqualTo("a");
        assertThat(pool.later()).isCompletedWithValue("a");
    }

    @Test
    void probeHangs_isAFailureAndNoOtherBeginsMeanwhile() throws Exception {
        Node a = new Node("a");
        a.hangs = true;
        Impatient pool = new Service<>(List.of(a)).field(Impatient.class, "impatient");
        pool.name();
        world.time.advanceMillis(0);
        a.awaitProbe();
        world.time.advanceMillis(500);
        assertThat(world.events(Down.class)).isEmpty();
        world.time.advanceMillis(500);
        a.awaitProbe();
        world.time.advanceMillis(500);
        assertThat(world.events(Down.class))
                .singleElement()
                .satisfies(each -> assertThat(each.reason()).isEqualTo("a probe took longer than 500ms"));
    }

    @Test
    void allAreDown_areStillCalled() throws Exception {
        Node a = new Node("a");
        a.up = false;
        Alive pool = new Service<>(List.of(a)).field(Alive.class, "alive");
        pool.name();
        passUntil(Down.class);
        assertThat(pool.name()).isEqualTo("a");
    }

    @Test
    @Tag("integration")
    void portIsClosed_instanceIsDown() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            InetSocketAddress open = new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
            InetSocketAddress closed;
            try (ServerSocket gone = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
                closed = new InetSocketAddress(gone.getInetAddress(), gone.getLocalPort());
            }
            Listening pool =
                    new Service<Listening>(List.of(() -> closed, () -> open)).field(Listening.class, "listening");
            assertThat(pool.name()).isEqualTo("port " + open.getPort());
            world.time.advanceMillis(0);
            world.await(Down.class);
            assertThat(pool.name()).isEqualTo("port " + open.getPort());
        }
    }

    @Test
    @Tag("integration")
    void statusIsAnError_instanceIsDown() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 5);
        int[] status = {503};
        server.createContext("/health", exchange -> {
            exchange.sendResponseHeaders(status[0], -1);
            exchange.close();
        });
        server.start();
        try {
            URI health = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/health");
            Serving pool = new Service<Serving>(List.of(() -> health)).field(Serving.class, "serving");
            pool.name();
            world.time.advanceMillis(0);
            world.await(Down.class);
            assertThat(world.events(Down.class).get(0).reason()).isEqualTo("java.io.IOException: HTTP status 503");
            status[0] = 204;
            world.time.advanceMillis(1_000);
            world.await(Up.class);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void invalidProbe_failsEachCallWithTheReason() {
        assertThatThrownBy(() -> new Service<Wrong>(List.of())
                        .field(Wrong.class, "wrong")
                        .text())
                .hasMessage("Probe on " + Wrong.class.getName() + ".text: the method must have no parameters and return"
                        + " boolean, void, InetSocketAddress or URI");
        assertThatThrownBy(() -> new Service<OutOfRange>(List.of())
                        .field(OutOfRange.class, "outOfRange")
                        .isUp())
                .hasMessage("Probe.interval = 0 on " + OutOfRange.class.getName() + ".isUp; allowed: 1 or more\n"
                        + "Probe.phi = -1.0 on " + OutOfRange.class.getName()
                        + ".isUp; allowed: 0 (by failures in a row) or more");
    }

    @Test
    void phi_growsWithTheSilenceAndStaysFinite() {
        PhiDetector detector = new PhiDetector(100);
        assertThat(detector.phi(1_000_000)).isZero();
        for (int i = 0; i <= 100; i++) {
            detector.heartbeat(1_000_000 + 100 * i + i % 3);
        }
        long last = 1_010_000 + 100 % 3;
        assertThat(detector.phi(last + 50)).isLessThan(0.1);
        assertThat(detector.phi(last + 100)).isBetween(0.2, 0.4);
        assertThat(detector.phi(last + 180)).isGreaterThan(8);
        assertThat(detector.phi(last + 1_000_000_000)).isFinite().isGreaterThan(1_000);
        detector.forgive(last + 1_000_000_000);
        assertThat(detector.phi(last + 1_000_000_050)).isLessThan(0.1);
    }

    @Test
    void detectorWasPausedItself_suspectsNoInstance() {
        ProbePlan plan = new ProbePlan((self, arguments) -> true, 100, 50, 1, 1, 8);
        ProbeState probeState = new ProbeState(plan);
        long now = 0;
        for (int i = 0; i < 50; i++) {
            now += 100;
            probeState.succeeded(now);
            assertThat(probeState.judge(now + 1, false)).isNull();
        }
        assertThat(probeState.judge(now + 2_000, true)).isNull();
        assertThat(probeState.judge(now + 2_100, false)).isNull();
        assertThat(probeState.judge(now + 2_200, false)).startsWith("silent for longer than usual, phi is ");
        assertThat(probeState.succeeded(now + 2_300))
                .as("back with the first heartbeat")
                .isTrue();
    }

    @Test
    void unreadableSource_probesNothing() {
        assertThatThrownBy(() ->
                        new Service<Alive>(null).field(Alive.class, "alive").name())
                .isInstanceOf(IllegalStateException.class);
        world.time.advanceMillis(1_000);
        assertThat(world.events(Down.class)).isEmpty();
    }

    @Test
    void outage_isNotLearnedAsNormal() {
        ProbeState probeState = new ProbeState(new ProbePlan((self, arguments) -> true, 100, 50, 1, 1, 8));
        probeState.succeeded(0);
        assertThat(probeState.judge(60_000, false)).isNotNull();
        probeState.succeeded(60_000);

        assertThat(probeState.judge(60_300, false)).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {120, 400})
    void regularPauses_areLearned_andALastingSilenceIsStillDetected(int pause) {
        ProbeState probeState = new ProbeState(new ProbePlan((self, arguments) -> true, 100, 1_000, 2, 3, 8));
        int lateAlarms = 0;
        long answerDue = 0;
        long now = 0;
        for (; now < 10_000 + 30 * 1_500; now++) {
            if (now % 100 == 0) {
                boolean alarm = probeState.judge(now, false) != null;
                lateAlarms += alarm && now > 10_000 + 3 * 1_500 ? 1 : 0;
                if (probeState.begin()) {
                    answerDue = now + 1 + (now >= 10_000 && now % 1_500 == 0 ? pause : 0);
                }
            } else if (now == answerDue) {
                probeState.succeeded(now);
            }
        }
        assertThat(lateAlarms).as("alarms after the first three pauses").isZero();
        assertThat(probeState.judge(now + 1_000, false)).isNotNull();
    }

    @Test
    void instanceNeverAnswers_isDownWithPhiToo() {
        ProbeState probeState = new ProbeState(new ProbePlan((self, arguments) -> true, 100, 50, 1, 2, 8));

        assertThat(List.of(probeState.failed(), probeState.failed())).containsExactly(false, true);
    }
}
