package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.testkit.ReknitTest;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Policy state belongs to the object's class and the method. */
@ReknitTest
class StatePlacesTest {
    private static class Base {
        @CircuitBreaker(requestVolumeThreshold = 1)
        Object fetch(Object outcome) throws Throwable {
            return give(outcome);
        }

        @CircuitBreaker(requestVolumeThreshold = 1)
        Object store(Object outcome) throws Throwable {
            return give(outcome);
        }

        private static Object give(Object outcome) throws Throwable {
            if (outcome instanceof Throwable failure) {
                throw failure;
            }
            return outcome;
        }
    }

    private static class Mirror extends Base {}

    private static class Archive extends Base {}

    /** Named like a proxy class that a container generates. */
    private static class Mirror$$Proxy extends Mirror {}

    private static void open(Base on) {
        assertThatThrownBy(() -> on.fetch(new IOException("down"))).isInstanceOf(IOException.class);
    }

    @Test
    void objectsOfOneClass_shareState() {
        open(new Mirror());
        assertThatThrownBy(() -> new Mirror().fetch("fine")).isInstanceOf(CircuitBreakerOpenException.class);
    }

    @Test
    void otherClassWithTheSameMethod_hasSeparateState() throws Throwable {
        open(new Mirror());
        assertThat(new Archive().fetch("fine")).isEqualTo("fine");
        assertThat(new Base().fetch("fine")).isEqualTo("fine");
    }

    @Test
    void otherMethodOfTheClass_hasSeparateState() throws Throwable {
        open(new Mirror());
        assertThat(new Mirror().store("fine")).isEqualTo("fine");
    }

    @Test
    void containerProxy_sharesTheStateOfItsTargetClass() {
        open(new Mirror());
        assertThatThrownBy(() -> new Mirror$$Proxy().fetch("fine")).isInstanceOf(CircuitBreakerOpenException.class);
    }

    @Test
    void otherEnvironment_hasSeparateState() throws Throwable {
        open(new Mirror());
        Environment own = Environment.current();
        Environment other = new Environment(own.clock(), own.scheduler(), null);
        try (Environment.Binding ignored = other.bind()) {
            assertThat(new Mirror().fetch("fine")).isEqualTo("fine");
        }
    }
}
