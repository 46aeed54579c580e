package dev.reknit.benchmarks;

import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Strategy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.CompilerControl;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** Measures a call through a pool of three instances, against a direct call and the {@link PoolPeers}. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 12, time = 500, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 5, time = 500, timeUnit = TimeUnit.MILLISECONDS)
@SuppressWarnings("NullAway.Init") // filled by Reknit and by JMH
public class PoolBenchmark {
    /** The interface of the pool's members. */
    public interface Store {
        /** Computes a value from a key. */
        long get(long key);
    }

    private static final class Well implements Store {
        private final long own;

        Well(long own) {
            this.own = own;
        }

        @Override
        public long get(long key) {
            return 31 * key + own;
        }
    }

    private static final class Broken implements Store {
        private static final IllegalStateException DOWN = new IllegalStateException("down");

        /** Not inlined, because the JIT compiler would turn the throw into a jump. */
        @CompilerControl(CompilerControl.Mode.DONT_INLINE)
        @Override
        public long get(long key) {
            throw DOWN;
        }
    }

    @Param({
        "Direct",
        "Failover",
        "FailoverMutableList",
        "RoundRobin",
        "LeastLoaded",
        "GrpcRoundRobin",
        "SpringCloudRoundRobin",
        "FailsOverByHand",
        "FailsOver",
        "FailsafeFailsOver",
        "Fastest",
        "FailsafeHedged"
    })
    public String by = "";

    private final List<Store> stores = List.of(new Well(1), new Well(2), new Well(3));
    private final List<Store> mutable = new ArrayList<>(stores);
    private final List<Store> withBroken = List.of(new Broken(), new Well(2), new Well(3));

    @Redundant(from = "stores")
    @Idempotent
    private Store failover;

    @Redundant(from = "mutable")
    @Idempotent
    private Store failoverMutable;

    @Redundant(from = "stores", strategy = Strategy.ROUND_ROBIN)
    @Idempotent
    private Store inTurn;

    @Redundant(from = "stores", strategy = Strategy.LEAST_LOADED)
    @Idempotent
    private Store leastLoaded;

    @Redundant(from = "withBroken", ejectAfter = 0)
    @Idempotent
    private Store failsOver;

    @Redundant(from = "stores", strategy = Strategy.FASTEST)
    @Idempotent
    private Store fastest;

    private final PoolPeers peers = new PoolPeers();
    private Store store;
    private long key;

    /** Selects the contender. */
    @Setup
    public void choose() {
        store = switch (by) {
            case "Failover" -> failover;
            case "FailoverMutableList" -> failoverMutable;
            case "RoundRobin" -> inTurn;
            case "LeastLoaded" -> leastLoaded;
            case "FailsOver" -> failsOver;
            case "Fastest" -> fastest;
            case "GrpcRoundRobin" -> PoolPeers.grpc(stores);
            case "SpringCloudRoundRobin" -> PoolPeers.springCloud(stores);
            case "FailsOverByHand" -> PoolPeers.byHand(withBroken);
            case "FailsafeFailsOver" -> PoolPeers.failsafe(withBroken);
            case "FailsafeHedged" -> peers.hedged(stores);
            default -> stores.get(0);
        };
    }

    /** Stops the threads of the peers. */
    @TearDown
    public void end() {
        peers.close();
    }

    @Benchmark
    public long call() {
        return store.get(key++);
    }
}
