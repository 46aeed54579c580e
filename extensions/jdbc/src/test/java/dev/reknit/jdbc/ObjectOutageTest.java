package dev.reknit.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.runtime.store.Stores;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Durable objects through an outage that is longer than the timeout. */
@Timeout(120)
@Tag("integration")
class ObjectOutageTest {
    private final Wire wire = new Wire(TestDatabase.emptyInMemory());
    private final Instance instance = new Instance("", true).set("store.default.timeout", "2s");

    @AfterEach
    void close() {
        instance.close();
    }

    private Till till() {
        DataSources.of(instance.environment).register("main", wire);
        return WovenClasses.make(Till.class, "DurableTill");
    }

    private boolean isUnavailable() {
        return instance.environment.metrics().meters().stream()
                .anyMatch(each -> each.type().equals(Catalogue.STORE_UNAVAILABLE) && each.value() == 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waitingCall_isCommittedLater_andNewCallsChangeNothing(boolean atomic) {
        Till till = till();
        LongConsumer deposit = atomic ? amount -> till.atomically(() -> till.deposit(amount)) : till::deposit;
        deposit.accept(1);
        wire.setDown(true);
        assertThatThrownBy(() -> deposit.accept(10)).hasMessageContaining("is queued");
        assertThatThrownBy(() -> deposit.accept(100)).hasMessageContaining("try again later");
        assertThat(isUnavailable()).isTrue();
        wire.setDown(false);
        Instance.await(() -> !isUnavailable());
        deposit.accept(1_000);
        Stores.of(instance.environment).close();
        assertThat(till().balance()).isEqualTo(1_011);
    }

    @Test
    void onFailureMemory_continuesWithoutTheStore() {
        instance.set("store.default.onFailure", "memory");
        Till till = till();
        wire.setDown(true);
        till.deposit(1);
        till.deposit(2);
        assertThat(till.balance()).isEqualTo(3);
        assertThat(instance.store().failure()).isNotNull();
    }
}
