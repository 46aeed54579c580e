package dev.reknit.runtime.redundancy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Strategy;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.management.ManagementFactory;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The proxy in a redundant field delegates every kind of method, and allocates nothing while all instances are healthy.
 */
class PoolProxyTest {
    private final World world = new World();

    @AfterEach
    void unbind() {
        world.close();
    }

    private interface Generic<T> {
        T first(T one);

        boolean equals(Object other);
    }

    private interface All extends Generic<String>, Comparator<String> {
        boolean flags(boolean a, byte b, short c, char d);

        float single(float a, int b);

        double wide(double a, long b, Object c, double d);

        long[] array(int... all) throws IOException;

        void nothing() throws IOException;

        char letter();

        CompletableFuture<String[]> later(long a);

        @Override
        String first(String one);

        default String greet(String name) {
            return "hello " + name;
        }

        static String unrelated() {
            return "static";
        }
    }

    private static final class Real implements All {
        private final boolean fails;

        Real(boolean fails) {
            this.fails = fails;
        }

        private <T> T or(T result) {
            if (fails) {
                throw new IllegalStateException("down");
            }
            return result;
        }

        @Override
        public boolean flags(boolean a, byte b, short c, char d) {
            return or(a && b == 1 && c == 2 && d == '3');
        }

        @Override
        public float single(float a, int b) {
            return or(a + b);
        }

        @Override
        public double wide(double a, long b, Object c, double d) {
            return or(a + b + ((Number) c).doubleValue() + d);
        }

        @Override
        public long[] array(int... all) {
            return or(new long[] {all.length});
        }

        @Override
        public void nothing() throws IOException {
            throw new IOException(or("nothing"));
        }

        @Override
        public char letter() {
            return or('x');
        }

        @Override
        public CompletableFuture<String[]> later(long a) {
            return CompletableFuture.completedFuture(or(new String[] {"" + a}));
        }

        @Override
        public String first(String one) {
            return or(one);
        }

        @Override
        public int compare(String one, String other) {
            return or(one.compareTo(other));
        }
    }

    private static final class Service {
        private final List<All> all;

        @Redundant(from = "all", ejectAfter = 0, skipOn = IOException.class)
        @Idempotent
        final All field =
                (All) RedundantField.create(MethodHandles.lookup(), "field").instance(this);

        @Redundant(from = "all", strategy = Strategy.ROUND_ROBIN)
        @Idempotent
        final All turns =
                (All) RedundantField.create(MethodHandles.lookup(), "turns").instance(this);

        @Redundant(from = "all", strategy = Strategy.LEAST_LOADED)
        @Idempotent
        final All leastLoaded = (All)
                RedundantField.create(MethodHandles.lookup(), "leastLoaded").instance(this);

        Service(All... all) {
            this.all = List.of(all);
        }
    }

    @Test
    void everyKindOfMethod_passesArgumentsAndResults() throws Exception {
        for (Service each : List.of(new Service(new Real(false)), new Service(new Real(true), new Real(false)))) {
            All all = each.field;
            assertThat(all).isInstanceOf(PoolProxy.class);
            assertThat(all.flags(true, (byte) 1, (short) 2, '3')).isTrue();
            assertThat(all.single(1.5f, 2)).isEqualTo(3.5f);
            assertThat(all.wide(1, 2, 3, 4)).isEqualTo(10);
            assertThat(all.array(5, 6)).containsExactly(2);
            assertThat(all.letter()).isEqualTo('x');
            assertThat(all.later(7).get()).containsExactly("7");
            assertThat(all.first("one")).isEqualTo("one");
            assertThat(((Generic<String>) all).first("two")).isEqualTo("two");
            assertThat(all.greet("you")).isEqualTo("hello you");
            assertThat(all.compare("a", "b")).isNegative();
            assertThatThrownBy(all::nothing).isInstanceOf(IOException.class).hasMessage("nothing");
            assertThat(all).isEqualTo(all).isNotEqualTo(each.turns);
        }
    }

    @Test
    void allInstancesHealthy_callsAllocateNothing() {
        Service service = new Service(new Real(false), new Real(false), new Real(false));
        for (All each : List.of(service.field, service.turns, service.leastLoaded)) {
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long thread = Thread.currentThread().threadId();
            int sum = 0;
            for (int i = 0; i < 1_000; i++) {
                sum += each.letter();
            }
            long before = threads.getThreadAllocatedBytes(thread);
            for (int i = 0; i < 10_000; i++) {
                sum += each.letter();
            }
            long allocated = threads.getThreadAllocatedBytes(thread) - before;
            assertThat(sum).isPositive();
            assertThat(allocated).as("%s", each).isLessThan(10_000);
        }
    }
}
