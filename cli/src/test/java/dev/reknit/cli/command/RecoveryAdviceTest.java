package dev.reknit.cli.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.StateRecoveryException;
import dev.reknit.cli.OrderBook;
import dev.reknit.cli.Shelf;
import dev.reknit.cli.Shop;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.RecordEraser;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the advice that a recovery gives about damaged and missing records. */
@Timeout(60)
@Tag("integration")
class RecoveryAdviceTest {
    private static final String CHECKPOINT = "00000000000000000001.snapshot";
    private static final Map<String, Integer> SOLD = Map.of("tea", 5, "rice", 1);

    @TempDir
    Path above;

    private Path folder;
    private Path backups;

    @BeforeEach
    void nameFolders() {
        folder = above.resolve("store");
        backups = above.resolve("backups");
    }

    @Test
    void malformedRecordWithAValidChecksum_isReplacedByARestore() {
        Shop.fill(folder);
        succeed("backup", folder, "--to", backups);
        rewrite((position, type, data) -> {
            String text = text(data);
            return text.contains("\4rice") ? ISO_8859_1.encode(text.replace("\4rice", "\177rice")) : null;
        });
        expectFailure(() -> new Shop("york"), "is damaged at byte", "from a backup, with \"reknit restore\"");

        succeed("restore", backups, "--to", folder, "--replace");
        expectSold(SOLD);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyCheckpointIsDamaged_isRestoredFromACopy_orResetByARepair(boolean hasCopy) throws IOException {
        start(environment -> {
            Shop shop = new Shop("york");
            shop.sold.putAll(SOLD);
            Checkpoints.checkpoint(shop);
        });
        byte[] copy = Files.readAllBytes(folder.resolve(CHECKPOINT));
        byte[] damaged = copy.clone();
        damaged[damaged.length / 2] ^= 1;
        Files.write(folder.resolve(CHECKPOINT), damaged);
        expectFailure(() -> new Shop("york"), "no readable checkpoint", "reknit verify", "a copy", "reknit repair");

        assertThat(Shelf.run("verify", folder).out()).contains("DAMAGED", CHECKPOINT);
        if (hasCopy) {
            Files.write(folder.resolve(CHECKPOINT), copy);
        } else {
            assertThat(Shelf.run("repair", folder, "--yes").out()).contains("york");
        }
        expectSold(hasCopy ? SOLD : Map.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void commitWithoutItsBase_isRestoredFromABackup_orSkipped(boolean hasBackup) {
        Shop.fill(folder);
        succeed("backup", folder, "--to", backups);
        rewrite((position, type, data) -> position == 6 ? ByteBuffer.allocate(0) : null);
        expectFailure(() -> new Shop("york"), "reknit verify", "from a backup", "skipEntries = 7");

        assertThat(Shelf.run("verify", folder).out()).contains("GAP", "position 7");
        if (hasBackup) {
            succeed("restore", backups, "--to", folder, "--replace");
        } else {
            start(environment -> {
                environment.configuration().set("reknit.store.default.skipEntries", "7");
                new Shop("york").sell("salt", 1);
            });
        }
        expectSold(hasBackup ? SOLD : Map.of("tea", 2, "salt", 1));
    }

    @Test
    void callThatTheJournalLacks_isRestoredFromABackup() {
        Shop.crashAfter(folder, () -> {
            OrderBook book = new OrderBook("main");
            book.place(1, "tea", 1);
            Checkpoints.checkpoint(book);
            book.place(2, "rice", 10);
            book.place(3, "salt", 100);
        });
        succeed("backup", folder, "--to", backups);
        rewrite((position, type, data) -> text(data).contains("rice") ? ByteBuffer.allocate(0) : null);
        expectFailure(() -> new OrderBook("main"), "earlier calls are missing", "missing files from a copy");

        succeed("restore", backups, "--to", folder, "--replace");
        start(environment -> new OrderBook("main").place(4, "milk", 1000));
        assertThat(Shelf.run("show", folder, "OrderBook", "main").out()).contains("volume = 1111");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void fileThatARepairSetAside_preventsADeletionUntilItIsGone(boolean isMoved) throws IOException {
        Shop.fill(folder);
        Path file = Files.writeString(folder.resolve(CHECKPOINT + ".damaged"), "york");
        assertThatThrownBy(() -> start(environment -> Checkpoints.delete(Shop.class, "york")))
                .hasMessageContainingAll(CHECKPOINT + ".damaged", "Delete them, or move them away");

        if (isMoved) {
            Files.move(file, above.resolve("evidence"));
        } else {
            Files.delete(file);
        }
        start(environment -> Checkpoints.delete(Shop.class, "york"));
        expectSold(Map.of());
    }

    private static String text(ByteBuffer record) {
        return ISO_8859_1.decode(record.duplicate()).toString();
    }

    /** Replaces records of the journal, and gives them valid checksums. */
    private void rewrite(RecordEraser eraser) {
        try (FolderStore store = FolderStore.open(folder, Shelf.SETTINGS)) {
            store.erase(eraser);
        }
    }

    private void expectFailure(Runnable construction, String... advice) {
        assertThatThrownBy(() -> start(environment -> construction.run()))
                .isInstanceOf(StateRecoveryException.class)
                .hasMessageContainingAll(advice);
    }

    /** Also checks that the shop takes another call, and has it after a restart. */
    private void expectSold(Map<String, Integer> sold) {
        start(environment -> {
            Shop shop = new Shop("york");
            assertThat(shop.sold).isEqualTo(sold);
            shop.sell("milk", 1);
        });
        start(environment ->
                assertThat(new Shop("york").sold).containsAllEntriesOf(sold).containsEntry("milk", 1));
    }

    private static void succeed(Object... command) {
        Shelf.Said said = Shelf.run(command);
        assertThat(said.code()).as("%s", said).isZero();
    }

    private void start(Consumer<Environment> application) {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        try (Environment.Binding ignored = environment.bind()) {
            Stores.of(environment).bind("default", FolderStore.open(folder, Shelf.SETTINGS));
            application.accept(environment);
        } finally {
            Stores.of(environment).close();
        }
    }
}
