package dev.reknit.spring;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.runtime.metrics.MeterSet;
import dev.reknit.runtime.metrics.MeterType;
import dev.reknit.testkit.Breakers;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;

/** The health indicator is down while a store fails calls, or while a breaker named in its settings is open. */
@ReknitTest
class HealthTest {
    private static String health(String... needed) {
        Object indicator = ClassUtils.isPresent(Boot3HealthIndicator.TYPE, null)
                ? new Boot3HealthIndicator(() -> List.of(needed)).getObject()
                : BeanUtils.instantiateClass(
                        ClassUtils.resolveClassName("dev.reknit.spring.ReknitHealthIndicator", null)
                                .getDeclaredConstructors()[0],
                        List.of(needed));
        Object health = ReflectionTestUtils.invokeMethod(indicator, "health");
        return ReflectionTestUtils.invokeGetterMethod(health, "status").toString();
    }

    @Test
    void breakerIsOpen_isDownOnlyIfItIsNamed(Breakers breakers) {
        Guard.of("pay", policy(CircuitBreaker.class).with(CircuitBreaker::name, "bank"))
                .run(() -> {});
        breakers.named("bank").forceOpen();

        assertThat(health("other")).isEqualTo("UP");
        assertThat(health("bank")).isEqualTo("DOWN");
    }

    @Test
    void storeFailsCalls_isDown() {
        for (MeterType each : List.of(
                Catalogue.STORE_ENDED,
                Catalogue.CLUSTER_STOPPED,
                Catalogue.CLUSTER_QUORUM,
                Catalogue.CLUSTER_HEALTHY)) {
            long well = each.equals(Catalogue.CLUSTER_QUORUM) || each.equals(Catalogue.CLUSTER_HEALTHY) ? 1 : 0;
            AtomicLong value = new AtomicLong(1 - well);
            MeterSet store = new MeterSet(Environment.system().metrics(), "orders");
            store.gauge(each, value::get);
            Environment.system().metrics().show(store);
            String meanwhile = health();
            value.set(well);

            assertThat(List.of(meanwhile, health())).containsExactly("DOWN", "UP");
            Reference.reachabilityFence(store);
        }
    }

    @Test
    void breakerAllowsATrial_isUpAgain(VirtualTime time) {
        assertThatThrownBy(() -> new ShopTest.Tenants().serve("ann")).hasMessage("ann");
        assertThat(health("ShopTest$Tenants.serve")).isEqualTo("DOWN");

        time.advance(Duration.ofSeconds(6));

        assertThat(health("ShopTest$Tenants.serve")).isEqualTo("UP");
    }

    @Test
    void breakersOfKeysAreForcedOpen_newKeysAreRejectedUntilTheReset() {
        ShopTest.Tenants tenants = new ShopTest.Tenants();
        ReknitEndpoint endpoint = new ReknitEndpoint(anybody -> false);
        assertThatThrownBy(() -> tenants.serve("ann")).hasMessage("ann");

        endpoint.operate(SecurityContext.NONE, "breakers", "ShopTest$Tenants.serve", "FORCED_OPEN", null);
        assertThatThrownBy(() -> tenants.serve("bob")).isInstanceOf(CircuitBreakerOpenException.class);

        endpoint.operate(SecurityContext.NONE, "breakers", "ShopTest$Tenants.serve(String)", "RESET", null);
        assertThatThrownBy(() -> tenants.serve("ann")).hasMessage("ann");
    }
}
