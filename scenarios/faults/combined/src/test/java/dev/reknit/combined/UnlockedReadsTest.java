package dev.reknit.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Redundant;
import dev.reknit.runtime.Environment;
import dev.reknit.testkit.ReknitTest;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An alternate that takes no lock reads its object through a callback, while another thread commits a change. */
@ReknitTest
class UnlockedReadsTest {
    @Checkpointed
    static class Visits {
        private final AtomicInteger count = new AtomicInteger();

        @Ephemeral
        private final IntSupplier gauge = () -> count.get();

        @Atomic
        int add() {
            return count.incrementAndGet();
        }

        @Atomic
        @Redundant(alternates = {"estimate", "unknown"})
        String report(Callable<String> unit) throws Exception {
            throw new IllegalStateException("down");
        }

        private String estimate(Callable<String> unit) throws Exception {
            return gauge.getAsInt() + unit.call();
        }

        private String unknown(Callable<String> unit) {
            return "unknown";
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commitOfAnotherThread_stays(boolean fails, Environment environment, @TempDir Path store) throws Exception {
        environment.configuration().set("reknit.store.default.folder", store.toString());
        Visits visits = new Visits();
        Callable<Integer> add = visits::add;
        FutureTask<Integer> meanwhile = new FutureTask<>(() -> environment.call(add));
        visits.add();

        String report = visits.report(() -> {
            new Thread(meanwhile).start();
            meanwhile.get();
            if (fails) {
                throw new IllegalStateException("no unit");
            }
            return " visit";
        });

        assertThat(visits.add()).isEqualTo(3);
        assertThat(report).isEqualTo(fails ? "unknown" : "1 visit");
    }
}
