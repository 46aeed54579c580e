package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Bulkhead;
import dev.reknit.FailedCall;
import dev.reknit.Fallback;
import dev.reknit.FallbackHandler;
import dev.reknit.Retry;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.internal.SetupException;
import dev.reknit.testkit.ReknitTest;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An error while policies are set up fails that call, reaches no policy, and leaves nothing disabled. */
class SetupErrorsTest {
    /** Runs when the fallback handler is constructed, so that a test can make the set-up fail. */
    private static final ThreadLocal<Runnable> SETUP = ThreadLocal.withInitial(() -> () -> {});

    static final class Handler implements FallbackHandler<String> {
        Handler() {
            SETUP.get().run();
        }

        @Override
        public String handle(FailedCall call) {
            return "fallback";
        }
    }

    static final class Service {
        int attempts;

        @Retry(maxRetries = 1, jitter = 0)
        @Fallback(Handler.class)
        String fetch() {
            attempts++;
            throw new IllegalStateException("down");
        }

        @Retry(jitter = 0)
        @Fallback(fallbackMethod = "instead")
        String outer() {
            attempts++;
            return admitted();
        }

        String instead() {
            return "fallback";
        }

        @Bulkhead
        @Fallback(Handler.class)
        static String admitted() {
            throw new IllegalStateException("down");
        }
    }

    /** Runs in a new JVM, where no class of the failure path is initialized yet. */
    static final class Overflow {
        private static int attempts;

        @Retry(maxRetries = 2, jitter = 0)
        static int walk(boolean endless) {
            if (endless) {
                return walk(true) + 1;
            }
            attempts++;
            throw new IllegalStateException("down");
        }

        public static void main(String[] arguments) {
            for (boolean endless : new boolean[] {true, false}) {
                try {
                    walk(endless);
                } catch (StackOverflowError | IllegalStateException expected) {
                    System.out.println(expected.getClass().getSimpleName() + " after " + attempts);
                }
            }
        }
    }

    @AfterEach
    void recover() {
        SETUP.remove();
    }

    static Stream<String> jvms() {
        return Boolean.getBoolean("reknit.slow")
                ? Stream.of("228k", "256k", "512k", "1m", "4m")
                        .flatMap(size -> Stream.of("-Xint", "-Xmixed", "-XX:-TieredCompilation")
                                .map(mode -> "-Xss" + size + " " + mode))
                : Stream.of("-Xss512k -Xmixed");
    }

    @ParameterizedTest
    @MethodSource("jvms")
    @Tag("integration")
    void stackOverflowAsFirstFailure_leavesRetriesWorking(String options) throws Exception {
        Process process = ChildJvm.java()
                .shortLived(false)
                .options(options.split(" "))
                .main(Overflow.class)
                .redirectErrorStream(true)
                .start();
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("StackOverflowError after 0", "IllegalStateException after 3")
                .doesNotContain("NoClassDefFoundError", "cannot be set up");
    }

    @Test
    @ReknitTest
    void outOfMemory_affectsOnlyThatCall() {
        SETUP.set(() -> {
            throw new OutOfMemoryError("simulated");
        });
        assertThatThrownBy(new Service()::fetch).hasMessageMatching("simulated|down");
        recover();
        assertThat(new Service().fetch()).isEqualTo("fallback");
    }

    @Test
    @ReknitTest
    void longOutage_failsEachCallBeforeItsBody_andEnds() {
        Service service = new Service();
        failFirst(Integer.MAX_VALUE);
        for (int i = 0; i < 20; i++) {
            assertThatThrownBy(service::fetch)
                    .isInstanceOf(SetupException.class)
                    .hasRootCauseMessage("not ready");
        }
        assertThat(service.attempts).isZero();
        recover();
        assertThat(service.fetch()).isEqualTo("fallback");
        assertThat(service.attempts).isEqualTo(2);
    }

    @Test
    void setupFailsOnce_failureReachesNoFallback_andIsNotCached() {
        failFirst(1);
        assertThatThrownBy(Service::admitted).isInstanceOf(SetupException.class);
        assertThat(Service.admitted()).isEqualTo("fallback");
    }

    @Test
    @ReknitTest
    void setupOfAnInnerCallFails_isNeitherRetriedNorReplaced() {
        Service service = new Service();
        failFirst(Integer.MAX_VALUE);
        assertThatThrownBy(service::outer).isInstanceOf(SetupException.class);
        assertThat(service.attempts).isEqualTo(1);
    }

    @Test
    @ReknitTest
    void transientFailure_doesNotDiscardTheConfiguration() {
        Reknit.configuration().set("Retry/maxRetries", "4");
        failFirst(1);
        Service service = new Service();
        service.fetch();
        assertThat(service.attempts).isEqualTo(5);
    }

    private static AtomicInteger failFirst(int times) {
        AtomicInteger setups = new AtomicInteger();
        SETUP.set(() -> {
            if (setups.getAndIncrement() < times) {
                throw new IllegalStateException("not ready");
            }
        });
        return setups;
    }
}
