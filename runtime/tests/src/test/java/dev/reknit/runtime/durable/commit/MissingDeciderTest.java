package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Durability;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Participant;
import dev.reknit.runtime.durable.Depot;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A transaction stays in doubt if recovery cannot ask its <i>decider</i>, the participant whose commit determines the
 * outcome. Its objects cannot be recovered until an operator has resolved it.
 */
class MissingDeciderTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    @TempDir
    Path folder;

    /** Commits its part, and then runs a task. */
    private record Ledger(Runnable afterDecision) implements Participant {
        @Override
        public String name() {
            return "ledger";
        }

        @Override
        public void prepare(AtomicUnit unit, Participant decides) {
            throw new AssertionError("it joins first, and so decides");
        }

        @Override
        public void decide(AtomicUnit unit, List<Participant> prepared) {
            afterDecision.run();
        }

        @Override
        public void awaitDecision(AtomicUnit unit) {}

        @Override
        public void finish(AtomicUnit unit) {}

        @Override
        public void takeBack(AtomicUnit unit) {}

        @Override
        public void doubt(AtomicUnit unit) {}
    }

    /** Writes the records that an application's own participant could leave in a store up to 0.1.0-M11. */
    private static void add(Stock stock, Runnable afterDecision) {
        Depot.run(() -> {
            stock.add("nut", 1);
            AtomicUnit.current().enlist(new Ledger(afterDecision));
        });
    }

    private World restart() {
        World world = new World(disk);
        world.environment().configuration().set("reknit.store.ledger.folder", "" + folder.resolve("ledger"));
        return world;
    }

    private TransactionRecord inDoubt(Store store) {
        LogIndex index = new LogIndex();
        store.read(store.first(), index);
        assertThat(index.transactions().inDoubt()).hasSize(1);
        return index.transactions().inDoubt().get(0);
    }

    @Test
    void crashAfterACustomParticipantHasDecided_staysInDoubtUntilItIsResolved() {
        World before = new World(disk);
        Stock stock = new Stock("one");
        add(stock, () -> {});
        add(stock, () -> disk.crash(0));
        before.vanish();

        try (World after = restart()) {
            Stores.of(after.environment()).bind("ledger", World.open(new SimulatedDisk().open()));
            Store store = Stores.of(after.environment()).named("default");
            TransactionRecord doubt = inDoubt(store);
            assertThatThrownBy(() -> new Stock("one"))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContainingAll("custom participant ledger", "reknit in-doubt", "--commit " + doubt.id());

            long unused = store.append(
                    RecordType.TRANSACTION, doubt.as(TransactionRecord.Kind.FINISHED)::write, Durability.SYNC);
        }
        try (World resolved = restart()) {
            assertThat(new Stock("one").goods()).containsEntry("nut", 2L);
        }
    }

    /** Earlier releases also recorded a custom participant in this form, like the name of a store. */
    @Test
    void decidingStoreThatDoesNotExist_isNotCreated() {
        try (Store store = World.open(disk.open())) {
            TransactionRecord prepared = new TransactionRecord(
                    TransactionRecord.Kind.PREPARED, UUID.randomUUID(), 0, "sell()", List.of("ledger"), List.of());
            long unused = store.append(RecordType.TRANSACTION, prepared::write, Durability.SYNC);
        }
        try (World after = restart()) {
            assertThatThrownBy(() -> new Stock("one"))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContainingAll("sell() is in doubt", "no store of that name exists");
            assertThat(folder).isEmptyDirectory();
            assertThat(inDoubt(Stores.of(after.environment()).named("default")).method())
                    .isEqualTo("sell()");
        }
    }
}
