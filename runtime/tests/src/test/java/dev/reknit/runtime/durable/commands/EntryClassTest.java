package dev.reknit.runtime.durable.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Journaled;
import dev.reknit.Retry;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.StoreLockedException;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link Reknit} acts on the environment in which guarded calls run. */
@ReknitTest
class EntryClassTest {
    static class Client {
        int attempts;

        @Retry(maxRetries = 1)
        void fail() throws IOException {
            attempts++;
            throw new IOException("refused");
        }

        @CircuitBreaker(name = "payments")
        void pay() {}
    }

    @Checkpointed
    static class Counter {
        private int count;

        @Journaled
        int next() {
            return ++count;
        }

        void addWithoutJournal(int more) {
            count += more;
        }
    }

    private final Client client = new Client();

    @Test
    void configuration_changesTheNextCall() {
        Reknit.configuration().set("Retry/maxRetries", "4");
        assertThatThrownBy(client::fail).isInstanceOf(IOException.class);
        assertThat(client.attempts).isEqualTo(5);
    }

    @Test
    void listener_receivesEventsUntilItsRegistrationIsClosed() {
        RecordedEvents events = new RecordedEvents();
        try (Reknit.Registration ignored = Reknit.addListener(events)) {
            assertThatThrownBy(client::fail).isInstanceOf(IOException.class);
        }
        assertThatThrownBy(client::fail).isInstanceOf(IOException.class);
        assertThat(events.of(Event.AttemptFailed.class)).hasSize(1);
    }

    @Test
    void breaker_isVisibleAndCanBeForcedOpen() {
        client.pay();
        Reknit.circuitBreakers().named("payments").get(0).forceOpen();

        assertThatThrownBy(client::pay).isInstanceOf(CircuitBreakerOpenException.class);
        assertThat(Reknit.view().breakers()).hasSize(1);
        assertThat(Reknit.metrics()).isNotSameAs(Environment.system().metrics());
        assertThat(Reknit.metrics().meters()).isNotEmpty();
    }

    @Test
    void shutdown_savesObjectsAndUnlocksTheStore(@TempDir Path folder) throws IOException {
        Reknit.configuration().set("reknit.store.default.folder", folder.toString());
        Counter counter = new Counter();
        counter.next();
        counter.addWithoutJournal(10);
        assertThatThrownBy(() -> DiskFolder.open(folder)).isInstanceOf(StoreLockedException.class);

        Reknit.shutdown();
        Reknit.shutdown();

        DiskFolder.open(folder).close();
        assertThatThrownBy(counter::next).isInstanceOf(IllegalStateException.class);
        assertThat(new Counter().next()).isEqualTo(12);
        Reknit.shutdown();
    }
}
