package dev.reknit.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.Redundant;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.testkit.VirtualTime;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The changes of a journaled method's alternate survive a crash, also if it makes other calls or runs within one. */
class AlternatesTest {
    @TempDir
    Path folder;

    @Checkpointed
    static class Partner {
        private int booked;

        @Journaled
        void book() {
            booked++;
        }
    }

    @Checkpointed
    static class Hotel {
        private int referred;

        @Journaled
        @Redundant(alternates = "refer")
        void book(Partner partner) {
            throw new IllegalStateException("full");
        }

        private void refer(Partner partner) {
            partner.book();
            referred++;
        }

        void bookTwice(Partner partner) {
            book(partner);
            book(partner);
        }
    }

    @Checkpointed(journal = JournalMode.CALLS)
    static class Replayed {
        private int referred;

        @Journaled
        @Redundant(alternates = "refer")
        void book() {
            throw new IllegalStateException("full");
        }

        private void refer() {
            referred++;
        }

        void bookUnjournaled() {
            book();
        }

        @Journaled
        void bookJournaled() {
            book();
        }
    }

    @Test
    void alternate_mayCallAJournaledMethodOfAnotherObject() throws Exception {
        String recovered = afterCrash(
                () -> {
                    Hotel hotel = new Hotel();
                    Partner partner = new Partner();
                    hotel.book(partner);
                    hotel.bookTwice(partner);
                },
                () -> new Hotel().referred + " " + new Partner().booked);

        assertThat(recovered).isEqualTo("3 3");
    }

    @Test
    void alternateWithinOtherCalls_ofAnObjectThatLogsCalls_isDurable() throws Exception {
        int recovered = afterCrash(
                () -> {
                    Replayed hotel = new Replayed();
                    hotel.bookUnjournaled();
                    hotel.bookJournaled();
                },
                () -> new Replayed().referred);

        assertThat(recovered).isEqualTo(2);
    }

    private <T> T afterCrash(Runnable work, Callable<T> recovery) throws Exception {
        Map<String, String> crashed = inProcess(Place.FOLDER.store(folder), () -> {
            work.run();
            return Place.FOLDER.crash(folder);
        });
        return inProcess(crashed, recovery);
    }

    private static <T> T inProcess(Map<String, String> store, Callable<T> work) throws Exception {
        VirtualTime time = VirtualTime.autoAdvancing();
        Environment environment = new Environment(time, time, null);
        store.forEach((name, value) -> environment.configuration().set("reknit.store.default." + name, value));
        try {
            return environment.call(work);
        } finally {
            Reknit.shutdown(environment);
        }
    }
}
