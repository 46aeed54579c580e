package dev.reknit.runtime.durable.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A start that would leave stored data behind is rejected, until the user says what has happened. */
class RenamesTest {
    private static final String TEST = "dev.reknit.runtime.durable.lifecycle.RenamesTest";
    private static final String ACCEPT_LOSS = "reknit.store.default.acceptLoss";

    private final SimulatedDisk disk = new SimulatedDisk();

    @Checkpointed(name = "shelf")
    @FormerNames(TEST + "$Renamed")
    static final class Original {
        private final List<String> books = new ArrayList<>();

        @Journaled
        void add(String book) {
            books.add(book);
        }
    }

    /** The next version of {@link Original}, whose field has another name and a more general type. */
    @Checkpointed(name = "shelf")
    @FormerNames(TEST + "$Original")
    static final class Renamed {
        private final Collection<String> titles = new ArrayList<>();

        @Journaled
        void add(String title) {
            titles.add(title);
        }
    }

    @Test
    void renamedField_isRejectedEachTime_andTheStoreIsUnchanged() {
        writeOriginal();
        try (World ignored = new World(disk)) {
            new Unrelated().visit(); // Opens the store.
            Map<String, byte[]> before = disk.files();
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(Renamed::new)
                        .isInstanceOf(StateRecoveryException.class)
                        .hasMessageContainingAll(
                                "titles", "@FormerNames(\"books\")", ACCEPT_LOSS + " = " + TEST + "$Original.books");
            }
            assertThat(disk.files()).containsExactlyEntriesOf(before);
            assertThat(new Original().books).containsExactly("Emma");
        }
    }

    @Test
    void acceptedLossOfAField_letsTheObjectStart_andPreservesTheValue() {
        writeOriginal();
        try (World world = new World(disk)) {
            world.environment().configuration().set(ACCEPT_LOSS, "other, " + TEST + "$Original.books");
            new Renamed().add("Ulysses");
        }
        try (World ignored = new World(disk)) {
            assertThat(new Renamed().titles).containsExactly("Ulysses");
        }
        try (World ignored = new World(disk)) {
            assertThat(new Original().books).containsExactly("Emma");
        }
    }

    @Checkpointed
    static final class Unrelated {
        private int visits;

        @Journaled
        void visit() {
            visits++;
        }
    }

    /** Has the field of {@link Original}, which still exists. */
    @Checkpointed
    static final class Similar {
        private final List<String> books = new ArrayList<>();
    }

    @Test
    void newClassBesideASimilarOneThatExists_starts() {
        writeOriginal();
        try (World ignored = new World(disk)) {
            assertThat(new Similar().books).isEmpty();
        }
    }

    private void writeOriginal() {
        try (World ignored = new World(disk)) {
            new Original().add("Emma");
        }
    }

    static final class Address {
        private String street = "High Street";
    }

    @FormerNames(TEST + "$Address")
    static final class FullAddress {
        private String street;
        private String city;
    }

    @Checkpointed(name = "customer")
    static final class Customer {
        private String city = "Bath";
        private Address address = new Address();
    }

    @Checkpointed(name = "customer")
    @FormerNames(TEST + "$Customer")
    static final class MovedCustomer {
        private FullAddress address;
    }

    @Test
    void fieldThatMovesIntoAPart_isRejected() {
        try (World ignored = new World(disk)) {
            Checkpoints.checkpoint(new Customer());
        }
        try (World ignored = new World(disk)) {
            assertThatThrownBy(MovedCustomer::new)
                    .isInstanceOf(StateRecoveryException.class)
                    .hasMessageContainingAll("$Customer.city", "$Address.city", "@AfterRecovery");
        }
    }

    @Checkpointed(name = "tally")
    static final class First {
        private int legacy = 7;
    }

    @Checkpointed(name = "tally")
    @FormerNames(TEST + "$First")
    static final class WithBoth {
        private int legacy;
        private int visits;
    }

    @Checkpointed(name = "tally")
    @FormerNames({TEST + "$First", TEST + "$WithBoth"})
    static final class WithNeither {}

    @Checkpointed(name = "tally")
    @FormerNames({TEST + "$First", TEST + "$WithBoth", TEST + "$WithNeither"})
    static final class Last {
        private int visits;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void additionAndRemovalInTwoVersions_askNothing_evenIfNoCallIsMade(boolean addsFirst) {
        try (World ignored = new World(disk)) {
            Checkpoints.checkpoint(new First());
        }
        try (World ignored = new World(disk)) {
            Object _ = addsFirst ? new WithBoth() : new WithNeither();
        }
        try (World ignored = new World(disk)) {
            assertThat(new Last().visits).isZero();
        }
    }
}
