package dev.reknit.runtime.config;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Remote;
import dev.reknit.Backoff;
import dev.reknit.Configured;
import dev.reknit.Retry;
import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.Event;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Named configurations and defaults supply only the attributes that the code leaves out. */
@ReknitTest
class DefaultsTest {

    static class Client {
        @Retry
        void plain(Runnable body) {
            body.run();
        }

        @Retry(maxRetries = 0)
        void never(Runnable body) {
            body.run();
        }

        @Retry(maxRetries = 3)
        void likeBuiltIn(Runnable body) {
            body.run();
        }

        @Remote
        void carried(Runnable body) {
            body.run();
        }

        @Configured("stock")
        @Retry
        void stock(Runnable body) {
            body.run();
        }

        @Retry(maxRetries = 1, delay = 100, jitter = 0)
        void millis(Runnable body) {
            body.run();
        }

        @Retry(maxRetries = 4, backoff = Backoff.EXPONENTIAL, maxDelay = 1, delayUnit = ChronoUnit.SECONDS, jitter = 0)
        void seconds(Runnable body) {
            body.run();
        }
    }

    @Configured("payments")
    static class Payments extends Client {
        @Retry
        private static void hidden(Runnable body) {
            body.run();
        }
    }

    @Retry(jitter = 200, retryOn = Exception.class, delayUnit = ChronoUnit.MILLIS)
    interface Unwoven {
        void inherited();

        @Retry(maxRetries = 3, delay = 5)
        void own();

        @Remote
        void carried();
    }

    private final Client client = new Client();

    @Test
    void defaults_fillOnlyOmittedAttributes() {
        set("reknit/defaults/Retry/maxRetries", "5");
        assertThat(attempts(client::plain)).isEqualTo(6);
        assertThat(attempts(client::never)).isEqualTo(1);
        assertThat(attempts(client::likeBuiltIn)).isEqualTo(4);
        assertThat(attempts(client::carried)).isEqualTo(4);
    }

    @Test
    void namedConfiguration_ranksBetweenDefaultsAndAnnotation_andChangesLive() {
        Payments payments = new Payments();
        set("reknit/defaults/Retry/maxRetries", "5");
        assertThat(attempts(payments::plain)).isEqualTo(6);
        set("reknit/configs/payments/Retry/maxRetries", "1");
        set("reknit/configs/stock/Retry/maxRetries", "2");
        assertThat(attempts(payments::plain)).isEqualTo(2);
        assertThat(attempts(Payments::hidden)).isEqualTo(2);
        assertThat(attempts(payments::stock)).isEqualTo(3);
        assertThat(attempts(payments::never)).isEqualTo(1);
        assertThat(attempts(client::plain)).isEqualTo(6);
        set("Retry/maxRetries", "7");
        assertThat(attempts(payments::plain)).isEqualTo(8);
        assertThat(attempts(payments::never)).isEqualTo(8);
        set("reknit/configs/payments/enabled", "false");
        assertThat(attempts(client::carried)).isEqualTo(1);
        assertThat(attempts(payments::stock)).isEqualTo(8);
    }

    @Test
    void key_selectsAConfiguration() {
        set("reknit/configs/slow/Retry/maxRetries", "9");
        set(Client.class.getName() + "/configuration", "slow");
        assertThat(attempts(client::plain)).isEqualTo(10);
        assertThat(attempts(client::stock)).isEqualTo(4);
        set(Client.class.getName() + "/stock/configuration", "slow");
        assertThat(attempts(client::stock)).isEqualTo(10);
    }

    @Test
    void guard_usesAConfiguration(RecordedEvents events) {
        set("reknit/configs/slow/Retry/maxRetries", "9");
        Guard open = Guard.inOrder("open", Guard.configured("slow"), policy(Retry.class));
        Guard fixed =
                Guard.of("fixed", Guard.configured("slow"), policy(Retry.class).with(Retry::maxRetries, 3));
        assertThat(attempts(body -> open.run(body::run))).isEqualTo(10);
        assertThat(attempts(body -> fixed.run(body::run))).isEqualTo(4);
        assertThat(events.of(Event.PolicyWithoutEffect.class)).isEmpty();
    }

    @Test
    void defaultUnit_neverRescalesAWrittenDuration(VirtualTime time) {
        set("reknit/defaults/Retry/delayUnit", "SECONDS");
        set("reknit/defaults/Retry/delay", "2");
        set("reknit/defaults/Retry/jitter", "0");
        attempts(client::millis);
        assertThat(time.now()).hasMillis(100);
        attempts(client::plain);
        assertThat(time.now()).hasMillis(6100);
    }

    @Test
    void writtenUnit_neverRescalesADefault(VirtualTime time) {
        set("reknit/defaults/Retry/delay", "250");
        attempts(client::seconds);
        assertThat(time.now()).hasMillis(250 + 500 + 1000 + 1000);
    }

    @Test
    void nameWithoutSettings_isReported(RecordedEvents events) {
        set("reknit/configs/stocks/Retry/maxRetries", "9");
        assertThat(attempts(client::stock)).isEqualTo(4);
        assertThat(events.only(Event.PolicyWithoutEffect.class).toString()).contains("reknit/configs/stock/", "stocks");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "defaults/Retry/maxRetrys",
                "defaults/",
                "configs/Retry/delay",
                "configs//Retry/delay",
                "configs/a/Retri/delay"
            })
    void malformedKey_isRejected(String key) {
        assertThatThrownBy(() -> set("reknit/" + key, "1"))
                .isInstanceOf(SettingException.class)
                .hasMessageContaining(key);
    }

    @Test
    void unwovenMethod_hasItsWrittenAttributesReadFromTheClassFile() throws Exception {
        assertThat(explicit("own")).containsOnly("maxRetries", "delay");
        assertThat(explicit("inherited")).containsOnly("jitter", "retryOn", "delayUnit");
        assertThat(explicit("carried")).containsOnly("maxRetries");
    }

    private static Set<String> explicit(String method) throws NoSuchMethodException {
        return AnnotationLookup.of(Unwoven.class.getMethod(method)).explicit(Retry.class);
    }

    private static void set(String key, String value) {
        Reknit.configuration().set(key, value);
    }

    /** Returns the number of attempts of a call that always fails; 4 with the built-in defaults. */
    private static int attempts(Consumer<Runnable> method) {
        AtomicInteger attempts = new AtomicInteger();
        assertThatThrownBy(() -> method.accept(() -> {
                    attempts.incrementAndGet();
                    throw new IllegalStateException("down");
                }))
                .hasMessage("down");
        return attempts.get();
    }
}
