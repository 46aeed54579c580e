package dev.reknit.runtime.lock;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Locked;
import dev.reknit.LockedException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.testkit.ReknitTest;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** A lock store that does not answer must not keep a caller longer than {@code maxWait}. */
@ReknitTest
class SilentLockStoreTest {
    @Test
    void eachRequest_hasTheRemainingWaitAsItsTimeout(Environment environment) {
        LeaseStore reachable = new SimulatedLeases(environment.clock()).of("this process");
        long deadline = environment.clock().nanoTime() + Duration.ofSeconds(2).toNanos();
        List<Long> requestDeadlines = new CopyOnWriteArrayList<>();
        InvocationHandler silent = (proxy, method, arguments) -> {
            if (!method.getName().equals("take")) {
                return method.invoke(reachable, arguments);
            }
            requestDeadlines.add(environment.clock().nanoTime() + ((Duration) arguments[2]).toNanos());
            throw new IllegalStateException("no answer");
        };
        LeaseRegistry.of(environment).use((LeaseStore)
                Proxy.newProxyInstance(LeaseStore.class.getClassLoader(), new Class<?>[] {LeaseStore.class}, silent));
        Guard guard = Guard.of(
                "report", policy(Locked.class).with(Locked::value, "report").with(Locked::maxWait, 2));

        assertThatThrownBy(() -> guard.run(() -> {})).isInstanceOf(LockedException.class);

        assertThat(requestDeadlines).isNotEmpty().containsOnly(deadline);
        assertThat(environment.clock().nanoTime()).isLessThanOrEqualTo(deadline);
    }
}
