package dev.reknit.runtime.durable.compaction;

import static dev.reknit.runtime.durable.compaction.CompactionScenario.compact;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Notebook;
import dev.reknit.runtime.durable.Outbox;
import dev.reknit.runtime.durable.Trolley;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compaction moves the states of many objects from the journal into one snapshot file, a <i>pack</i>. Packed objects
 * can still be loaded, listed, renamed and deleted, and damage is repaired or reported. A <i>passive</i> object is one
 * that is stored, but not loaded.
 */
@Tag("integration")
class PackedObjectsTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private VirtualTime time = VirtualTime.manual();
    private World world = new World(World.open(disk.open()), time);

    @Checkpointed
    static final class Mailbox {
        @Key
        private final String user;

        private final Outbox<String> mails;

        Mailbox(String user, Outbox.Handler<String> handler) {
            this.user = user;
            this.mails = new Outbox<>(handler);
        }

        @Journaled
        void send() {
            mails.add("to " + user);
        }
    }

    @Checkpointed(name = "Basket")
    @FormerNames({"Trolley", "dev.reknit.runtime.durable.Trolley"})
    static final class Basket {
        @Key
        private final String user;

        private final List<String> articles = new ArrayList<>();

        Basket(String user) {
            this.user = user;
        }

        @Journaled
        void add(String article) {
            articles.add(article);
        }
    }

    @AfterEach
    void close() {
        world.close();
    }

    private void crash() {
        crash(() -> {});
    }

    private void crash(Runnable meanwhile) {
        world.crash(disk, 0);
        meanwhile.run();
        time = VirtualTime.manual();
        world = new World(World.open(disk.open()), time);
    }

    private List<String> snapshots() {
        return disk.files().keySet().stream()
                .filter(each -> each.endsWith(".snapshot"))
                .sorted()
                .toList();
    }

    /** Creates trolleys with one article each, and returns their keys in order. */
    private static List<String> fill(int count) {
        List<String> users = IntStream.range(0, count)
                .mapToObj(each -> "user" + each)
                .sorted()
                .toList();
        users.forEach(each -> Trolley.of(each).add("tea for " + each));
        return users;
    }

    private static void assertFilled(List<String> users) {
        users.forEach(each -> assertThat(Trolley.of(each).articles()).containsExactly("tea for " + each));
    }

    private void flipBit(String file, IntUnaryOperator offsetByLength) {
        byte[] bytes = disk.files().get(file);
        bytes[offsetByLength.applyAsInt(bytes.length)] ^= 1;
        disk.put(file, bytes);
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 200})
    void damagedIndex_isRebuilt(int bytesFromEnd) {
        List<String> users = fill(200);
        compact();
        Trolley.of("user7").count();
        crash(() -> flipBit(snapshots().get(0), length -> length - bytesFromEnd));

        assertFilled(users);
        assertThat(world.events(StoreCode.PACK_INDEX_REBUILT)).hasSize(1);
        compact();
        crash();
        assertThat(Trolley.of("user7").counted()).isOne();
        assertThat(world.events(StoreCode.PACK_INDEX_REBUILT)).isEmpty();
    }

    @Test
    void damagedBlock_failsOnlyItsObjects() {
        fill(200);
        compact();
        crash(() -> flipBit(snapshots().get(0), length -> 250));

        assertThatThrownBy(() -> Trolley.of("user0"))
                .hasMessageContaining(snapshots().get(0));
        assertFilled(List.of("user99"));
    }

    @Test
    void unreadablePack_isNotMistakenForAnEmptyStore() {
        fill(50);
        compact();
        String pack = snapshots().get(0);
        crash(() -> flipBit(pack, length -> 130));

        assertThatThrownBy(() -> Trolley.of("user0")).hasMessageContaining(pack);
    }

    @Test
    void damagedCheckpoint_doesNotReplaceTheJournal() {
        Trolley trolley = new Trolley("ann");
        trolley.add("tea");
        Checkpoints.checkpoint(trolley);
        trolley.add("milk");
        Checkpoints.checkpoint(trolley);
        crash(() -> flipBit(snapshots().get(snapshots().size() - 1), length -> length - 36));
        Trolley.of("bob").count();
        compact();
        crash();

        assertThat(Trolley.of("ann").articles()).containsExactly("tea", "milk");
    }

    @Test
    void quietKey_doesNotKeepTheJournal() {
        world.environment().configuration().set("reknit.store.default.maxLogBytes", "8192");
        Trolley.of("quiet").add("tea");
        Checkpoints.get(Notebook.Commands.class, "absent").add(7);
        crash();
        world.environment().configuration().set("reknit.store.default.maxLogBytes", "8192");
        for (int i = 0; i < 3_000; i++) {
            Trolley.of("user" + i % 20).count();
            Durables.of(world.environment())
                    .known(Stores.DEFAULT)
                    .submit(() -> {})
                    .join();
            if (i % 100 == 0) {
                assertThat(disk.files().values().stream()
                                .mapToInt(each -> each.length)
                                .sum())
                        .isLessThan(32 << 10);
            }
        }
        crash();

        assertThat(Trolley.of("quiet").articles()).containsExactly("tea");
        assertThat(Checkpoints.get(Notebook.Commands.class, "absent").numbers()).containsExactly(7);
        assertThat(Trolley.of("user3").counted()).isEqualTo(150);
    }

    @Test
    void releaseAndShutdown_writeNoFile() {
        List<String> users = fill(20);
        Checkpoints.release(Trolley.of("user1"));
        world.close();
        world = new World(disk);

        assertThat(snapshots()).isEmpty();
        assertFilled(users);
    }

    @Test
    void paging_mergesPacksJournalAndTombstones() {
        NavigableSet<String> expected = new TreeSet<>(fill(150));
        compact();
        for (int i = 0; i < 150; i += 7) {
            Checkpoints.remove(Trolley.class, "user" + i);
            expected.remove("user" + i);
            Trolley.of("user" + i + "b").count();
            expected.add("user" + i + "b");
            if (i == 70) {
                compact();
            }
        }
        crash();

        List<String> found = new ArrayList<>();
        for (List<String> page = Checkpoints.keys(Trolley.class, null, 9);
                !page.isEmpty();
                page = Checkpoints.keys(Trolley.class, page.get(page.size() - 1), 9)) {
            found.addAll(page);
        }
        assertThat(found).containsExactlyElementsOf(expected);
        assertThat(Checkpoints.statuses()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void erasure_leavesNoTraceInPacks(boolean isRemovedFirst) {
        List<String> users = fill(50);
        Trolley.of("private-key").add("private-article");
        compact();
        if (isRemovedFirst) {
            Checkpoints.remove(Trolley.class, "private-key");
        }
        Trolley.of("user1").count();
        compact();
        assertThat(contents()).contains("private-article");

        Checkpoints.delete(Trolley.class, "private-key");

        assertThat(contents()).doesNotContain("private");
        crash();
        assertFilled(users);
    }

    private String contents() {
        Store store = Stores.of(world.environment()).named(Stores.DEFAULT);
        StringBuilder all = new StringBuilder();
        RecordReader reader = (position, type, data) -> all.append(StandardCharsets.ISO_8859_1.decode(data));
        store.read(store.first(), reader);
        store.snapshots().forEach(each -> store.readSnapshot(each, reader));
        return all.toString();
    }

    @Test
    void renamedClass_findsItsPackedObjects() {
        List<String> users = fill(3);
        compact();
        crash();
        Checkpoints.get(Basket.class, "user0").add("milk");
        Checkpoints.remove(Basket.class, "user2");
        compact();
        crash();

        assertThat(Checkpoints.keys(Basket.class)).containsExactlyElementsOf(users.subList(0, 2));
        assertThat(Checkpoints.get(Basket.class, "user0").articles).containsExactly("tea for user0", "milk");
        assertThat(Checkpoints.get(Basket.class, "user1").articles).containsExactly("tea for user1");
    }

    @Test
    void messagesOfPassiveObjects_areDeliveredWithoutLoadingOthers() throws InterruptedException {
        for (int i = 0; i < 20; i++) {
            Mailbox done = new Mailbox("done" + i, any -> {});
            done.send();
            Checkpoints.release(done);
        }
        Outbox.Handler<String> down = any -> {
            throw new IOException("down");
        };
        new Mailbox("packed", down).send();
        compact();
        new Mailbox("logged", down).send();
        crash();

        BlockingQueue<String> sent = new LinkedBlockingQueue<>();
        List<String> loaded = new ArrayList<>();
        Checkpoints.register(Mailbox.class, (String user) -> {
            loaded.add(user);
            return new Mailbox(user, sent::add);
        });
        time.advance(Duration.ofSeconds(1));

        assertThat(loaded).containsExactly("logged", "packed");
        assertThat(List.of(sent.take(), sent.take())).containsExactlyInAnyOrder("to logged", "to packed");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 70})
    void passiveObjectsThatFailToLoad_areRetriedUntilTheyDeliver(int count) throws InterruptedException {
        List<String> users =
                IntStream.range(0, count).mapToObj(each -> "user" + each).toList();
        Outbox.Handler<String> down = any -> {
            throw new IOException("down");
        };
        users.forEach(each -> new Mailbox(each, down).send());
        new Mailbox("zoe", down).send();
        compact();
        crash();

        BlockingQueue<String> sent = new LinkedBlockingQueue<>();
        AtomicBoolean ready = new AtomicBoolean();
        List<String> loaded = new ArrayList<>();
        Checkpoints.register(Mailbox.class, (String user) -> {
            if (!ready.get() && !user.equals("zoe")) {
                throw new IllegalStateException("not ready");
            }
            loaded.add(user);
            return new Mailbox(user, sent::add);
        });
        time.advance(Duration.ofSeconds(12));
        assertThat(loaded).containsExactly("zoe");
        assertThat(sent.take()).isEqualTo("to zoe");
        ready.set(true);
        time.advance(Duration.ofSeconds(6));

        assertThat(loaded).containsAll(users);
        List<String> delivered = new ArrayList<>();
        while (delivered.size() < count) {
            delivered.add(sent.take().substring("to ".length()));
        }
        assertThat(delivered).containsExactlyInAnyOrderElementsOf(users);
        assertThat(world.events(StoreCode.OUTBOX_NOT_LOADED)).hasSize(1);
    }
}
