package dev.reknit.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs each test of a class, or one test method, in an isolated environment: virtual time, jitter from a known seed,
 * and recorded events instead of the log. For JUnit Jupiter 5.11 or later, and 6.
 *
 * <pre>{@code
 * @ReknitTest
 * class MirrorTest {
 *     @Test
 *     void serverBusy_triesThreeTimes(VirtualTime time, RecordedEvents events) {
 *         assertThatThrownBy(() -> new Mirror(busy).fetch("index")).isInstanceOf(BusyException.class);
 *         assertThat(time.now()).isEqualTo(Duration.ofMillis(200));
 *         assertThat(events.only(Event.GaveUp.class).attempts()).isEqualTo(3);
 *     }
 * }
 * }</pre>
 *
 * <p>A test, {@code @BeforeEach} and {@code @AfterEach} method may take {@link VirtualTime}, {@link RecordedEvents},
 * {@link Chaos}, {@link Breakers}, {@link dev.reknit.runtime.Environment} and {@link java.util.random.RandomGenerator}
 * (the one that jitter is drawn from) as parameters. The environment is that of the test's thread and of the threads it
 * creates, so tests may run in parallel; a pool that is older than the test does not see it.
 *
 * <p>Stores are temporary folders and locks are in memory, unless the test sets a location by
 * {@code Reknit.configuration().set} or a system property. The application's backup and shipping targets are not used.
 *
 * <p>On a test method, it replaces the annotation of the class. Subclasses and {@code @Nested} classes inherit it.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(ReknitExtension.class)
public @interface ReknitTest {
    /**
     * Whether time is {@linkplain VirtualTime#manual() manual}, so that a thread that sleeps waits
     * for the test to move it. By default a sleep moves time forward itself.
     */
    boolean manual() default false;

    /**
     * The seed for jitter; 0 for a new seed in each run. The JUnit configuration parameter or system property
     * {@code reknit.seed} takes precedence. A test that fails reports its seed.
     */
    long seed() default 0;

    /**
     * Whether leaks fail the test: a scheduled task, a sleeping thread, an unreleased permit, an attempt still running
     * on a worker thread, a task or listener that threw, or a fault or forced breaker that matched no call. The check
     * runs after {@code @AfterEach}, unless the test has already failed.
     */
    boolean leakCheck() default true;

    /**
     * Whether each commit of a durable object is compared with the stored state, and each rollback with a deep copy
     * from before the call. A difference fails the call with an {@link AssertionError} that names the path, and fails
     * the test even if the error is caught. Each call then takes time proportional to the whole state. If false, the
     * system property {@code reknit/verify} applies.
     */
    boolean verify() default false;

    /**
     * Whether small states are also compared as a whole, as in production. That comparison can hide the fact that a
     * change would be lost in a large state. Set this to false to make a small test state behave like a large state;
     * false implies {@link #verify}.
     */
    boolean fallbackComparisons() default true;
}
