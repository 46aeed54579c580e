package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Assortment;
import com.acme.Assortment.Label;
import com.acme.Assortment.Product;
import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.samples.postgres.PostgresDatabase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A call finds an entity, edits it and saves it, while another process changes the object. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(900)
@Tag("integration")
class FindEditSaveTest {
    private static final Class<?> ASSORTMENT = WovenClasses.load("StoredAssortment");
    private static final int SAVES = Boolean.getBoolean("reknit.slow") ? 10_000 : 400;
    private static final int THREADS = 8;
    private static PostgresDatabase server;

    private final HikariDataSource database = newDatabase();
    private final SharedNode one = new SharedNode(database).pause();
    private final SharedNode other = new SharedNode(database).pause();

    private enum Foreign {
        NONE,
        ANOTHER_PART,
        SAME_PART,
        CHECKPOINT
    }

    private enum Edit {
        FIELD,
        LIST,
        LONG_LIST,
        FIELD_BESIDE_A_REPLACED_OBJECT;

        void apply(Product product, int value) {
            if (this == LIST || this == LONG_LIST) {
                product.tags().set(0, "tag " + value);
            } else {
                product.setPrice(value);
            }
        }
    }

    private record Case(boolean isWoven, boolean isLoaded, Edit edit, Foreign foreign) {}

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresDatabase();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    private static HikariDataSource newDatabase() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(server.newSchemaUrl());
        pool.setMinimumIdle(0);
        pool.setMaximumPoolSize(20);
        return pool;
    }

    @AfterEach
    void close() {
        one.close();
        other.close();
        database.close();
    }

    private static Assortment get(SharedNode node, String key) {
        return (Assortment) node.call(() -> Checkpoints.get(ASSORTMENT, key));
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void everyCombination_storesTheSameAsAFolder(boolean isWoven, boolean isLoaded, @TempDir Path path) {
        try (SharedNode folder = SharedNode.inFolder(path)) {
            for (Foreign foreign : Foreign.values()) {
                for (Edit edit : Edit.values()) {
                    Case each = new Case(isWoven, isLoaded, edit, foreign);
                    assertThat(run(each, one, other)).as("%s", each).isEqualTo(run(each, folder, folder));
                }
            }
        }
    }

    private static String run(Case each, SharedNode first, SharedNode second) {
        Assortment here = get(first, each.toString());
        Assortment there = get(second, each.toString());
        Assortment creator = each.isLoaded ? there : here;
        for (String id : List.of("tea", "salt")) {
            creator.create(id, each.isWoven, each.edit == Edit.FIELD_BESIDE_A_REPLACED_OBJECT ? new Label() : null);
            Product created = creator.find(id);
            List<String> tags = Collections.nCopies(each.edit == Edit.LONG_LIST ? 2_000 : 1, "new");
            creator.editAndSave(created, () -> created.tags().addAll(tags));
        }
        Product tea = here.find("tea");
        if (each.foreign != Foreign.NONE) {
            Product changed = there.find(each.foreign == Foreign.SAME_PART ? "tea" : "salt");
            there.editAndSave(changed, () -> each.edit.apply(changed, 2));
        }
        if (each.foreign == Foreign.CHECKPOINT) {
            Checkpoints.checkpoint(there);
        }
        here.editAndSaveAtomically(tea.id(), found -> each.edit.apply(found, 5));
        return there.find("tea") + ", " + there.find("salt");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void heldPart_isUpdatedInPlace(boolean isWoven) {
        Assortment here = get(one, "shop");
        Assortment there = get(other, "shop");
        there.create("tea", isWoven, null);
        Product tea = here.find("tea");
        Product theirs = there.find("tea");

        there.editAndSave(theirs, () -> theirs.setPrice(2));
        Checkpoints.checkpoint(there);
        here.editAndSave(tea, () -> tea.setPrice(tea.price() + 1));

        assertThat(there.find("tea").price()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void changesOfAFailedRollback_areNotTakenForEdits(boolean isWoven) {
        Assortment here = get(one, "shop");
        here.create("tea", isWoven, null);
        Product tea = here.find("tea");

        assertThatThrownBy(() -> here.editAndSave(tea, () -> {
                    tea.setPrice(5);
                    UndoLog log = UndoLog.current();
                    log.beginEntry(0, 0);
                    log.endEntry(new Undo() {
                        @Override
                        protected void undo(UndoLog ignored) {
                            throw new OutOfMemoryError("injected");
                        }
                    });
                    throw new IllegalStateException("declined");
                }))
                .hasMessage("declined");
        here.create("milk", isWoven, null);

        assertThat(List.of(here.find("tea"), get(other, "shop").find("tea")))
                .map(Product::price)
                .containsExactly(0, 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void concurrentSavesOfDifferentEntities_areAllStored(boolean isWoven) {
        one.resume();
        other.resume();
        for (int i = 0; i < 10 * THREADS; i++) {
            get(i % 3 == 0 ? one : other, "shop").create("p" + i, isWoven, null);
        }
        List<CompletableFuture<Long>> lost = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            int thread = i;
            SharedNode node = i % 2 == 0 ? one : other;
            Assortment reader = get(i % 2 == 0 ? other : one, "shop");
            lost.add(node.start(() -> IntStream.rangeClosed(1, SAVES / THREADS)
                    .filter(value -> !isStored(get(node, "shop"), reader, "p" + (10 * thread + value % 10), value))
                    .count()));
        }

        assertThat(lost.stream().mapToLong(CompletableFuture::join).sum()).isZero();
        assertThat(one.events.withCode(StoreCode.SHARED_EDIT_DISCARDED)).isEmpty();
    }

    private static boolean isStored(Assortment writer, Assortment reader, String id, int value) {
        writer.editAndSaveAtomically(id, product -> {
            product.setPrice(value);
            Thread.yield();
            if (product.tags().isEmpty()) {
                product.tags().add("new");
            }
            Edit.LIST.apply(product, value);
        });
        return reader.find(id).toString().equals(value + " [tag " + value + "] null");
    }
}
