package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CheckpointDeadlockException;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.Wallet;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Delivery;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFailedException;
import dev.reknit.runtime.store.StoreLockedException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Objects that move between two applications on a shared store. */
@Timeout(120)
public class HandoverTest {
    private final DataSource database = newDatabase();
    private final JdbcTemplate sql = new JdbcTemplate(database);
    private final SharedNode one = new SharedNode(database);
    private final SharedNode other = new SharedNode(database);

    protected DataSource newDatabase() {
        return TestDatabase.emptyInMemory();
    }

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    private long count(String rows) {
        return sql.queryForObject("select count(*) from " + rows, Long.class);
    }

    /** Returns once the first node has polled repeatedly while a request was there. */
    private void awaitRequest() {
        Instance.await(() -> count("reknit_object where waiter <> ''") > 0);
        int before = one.wire.messages();
        Instance.await(() -> one.wire.messages() > before + 5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"EffectWallet", "CommandWallet"})
    void keptReferences_areReloadedByEachKindOfCall(String name) {
        Class<?> type = WovenClasses.load(name);
        Wallet here = one.get(type, "ann");
        Wallet there = other.get(type, "ann");
        assertThat(here.add(1)).isEqualTo(1);
        assertThat(there.add(2)).isEqualTo(3);
        here.addUnjournaled(4);
        assertThat(there.amounts()).containsExactly(1L, 2L, 4L);
        Checkpoints.checkpoint(here);
        assertThat(there.add(8)).isEqualTo(15);
        assertThat(one.get(type, "ann")).isSameAs(here);
        assertThat(here.amounts()).containsExactly(1L, 2L, 4L, 8L);
        assertThat(one.events.codes()).doesNotContain("CHANGE_AFTER_COLLECTION", "CHANGE_AFTER_CLOSE");
    }

    @Test
    void inheritedMethodThatWouldNotReload_isRejected() {
        assertThatThrownBy(() -> one.get(WovenClasses.load("Labelled$Parcel"), "ann"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("label", "@Checkpointed");
    }

    @Test
    void transientField_isResetByAReload() {
        Wallet.Rich here = one.get("ann");
        assertThat(here.cachedSum()).isZero();
        other.get("ann").add(5);
        assertThat(here.cachedSum()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void runningCall_endsBeforeTheHandover(boolean atomic) {
        Wallet.Rich here = one.get("ann");
        List<CompletableFuture<Long>> waiting = new ArrayList<>();
        LongSupplier body = () -> {
            waiting.add(other.start(() -> other.get("ann").add(2)));
            awaitRequest();
            return here.add(1);
        };
        if (atomic) {
            here.atomically(body::getAsLong);
        } else {
            here.reading(body);
        }
        assertThat(waiting.get(0).join()).isEqualTo(3);
    }

    @Test
    void constructedObject_staysUntilItIsReleased() {
        other.get("ann").add(1);
        Wallet constructed = one.construct("ann");
        CompletableFuture<Long> waiting = other.start(() -> other.get("ann").add(4));
        awaitRequest();
        other.skip(Duration.ofSeconds(30));
        assertThatThrownBy(waiting::join)
                .hasCauseInstanceOf(StoreLockedException.class)
                .hasMessageContaining("Checkpoints.get");
        Instance.await(() -> count("reknit_object where waiter <> ''") == 0);
        waiting = other.start(() -> other.get("ann").add(4));
        awaitRequest();
        assertThat(constructed.add(2)).isEqualTo(3);
        Checkpoints.release(constructed);
        assertThat(waiting.join()).isEqualTo(7);
    }

    @Test
    void objectThatIsAway_keepsItsIdentityUntilItIsReleased() {
        Wallet here = one.get("ann");
        other.get("ann").add(1);
        assertThatThrownBy(() -> one.construct("ann")).isInstanceOf(IllegalStateException.class);
        Checkpoints.release(here);
        assertThatThrownBy(() -> here.add(2)).isInstanceOf(IllegalStateException.class);
        assertThat(one.get("ann").add(4)).isEqualTo(5);
    }

    @Test
    void objectsThatReferToEachOther_moveSeparately() {
        Wallet.Rich ann = one.get("ann");
        ann.link(one.get("bob"));
        one.get("bob").link(ann);
        assertThat(other.get("ann").linked().add(1)).isEqualTo(1);
        assertThat(ann.linked().add(2)).isEqualTo(3);
        assertThat(other.get("ann").linked()).isSameAs(other.get("bob"));
        assertThat(ann.linked()).isSameAs(one.get("bob"));
    }

    @Test
    void pausedProcess_readsNothingStale_andKeepsWhatNobodyTook() {
        Wallet taken = one.get("ann");
        Wallet kept = one.get("bob");
        taken.add(1);
        kept.addUnjournaled(7);
        one.expire();
        other.get("ann").add(2);
        one.skip(Duration.ofHours(1));
        assertThat(taken.amounts()).containsExactly(1L, 2L);
        assertThat(kept.add(1)).isEqualTo(8);
    }

    @Test
    void processWhoseClockStoodStill_isFenced_andReloads() {
        Wallet here = one.get("ann");
        here.add(1);
        one.expire();
        other.get("ann").add(2);
        assertThatThrownBy(() -> here.add(4)).isInstanceOf(StoreFailedException.class);
        assertThat(one.events.withCode(StoreCode.DATABASE_LEASE_LOST)).hasSize(1);
        assertThat(here.add(8)).isEqualTo(11);
    }

    @Test
    void commitThatAFailoverLost_isDetectedByTheNext() {
        Wallet here = one.get("ann");
        here.add(1);
        here.add(2);
        sql.update("delete from reknit_piece where number = (select version from reknit_object)");
        sql.update("update reknit_object set version = version - 1");
        assertThatThrownBy(() -> here.add(4)).isInstanceOf(StoreFailedException.class);
        assertThat(one.events.withCode(StoreCode.DATABASE_WRITES_LOST)).hasSize(1);
        assertThat(here.add(8)).isEqualTo(9);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void connectionThatBreaksAtAnyStatement_losesAndDoublesNothing(boolean afterIt) {
        one.pause().store();
        for (int step = 1, last = 1; step <= last; step++) {
            int before = one.wire.messages();
            one.wire.cutAt(before + step, afterIt);
            for (long sum = 1; sum <= 2; sum++) {
                Wallet wallet = one.get("key " + step);
                assertThat(wallet.add(1)).isEqualTo(sum);
                Checkpoints.release(wallet);
            }
            last = one.wire.messages() - before;
            assertThat(other.get("key " + step).amounts()).containsExactly(1L, 1L);
        }
    }

    @Test
    void removedObject_leavesNoRow_andEndsItsReferences() {
        Wallet here = one.get("ann");
        here.add(1);
        Checkpoints.checkpoint(here);
        assertThat(other.call(() -> Checkpoints.remove(SharedNode.WALLET, "ann")))
                .isTrue();
        assertThat(other.call(() -> Checkpoints.remove(SharedNode.WALLET, "ann")))
                .isFalse();
        assertThat(one.call(() -> Checkpoints.find(SharedNode.WALLET, "ann").isPresent()))
                .isFalse();
        assertThatThrownBy(() -> here.add(2)).isInstanceOf(IllegalStateException.class);
        assertThat(List.of(
                        "reknit_object",
                        "reknit_piece",
                        "reknit_file where size > 0",
                        "reknit_lease where name like '%ann'"))
                .allMatch(each -> count(each) == 0);
        assertThat(one.get("ann").add(4)).isEqualTo(4);
    }

    @Test
    void outage_keepsTheWaitingCall_andDefersReleases() {
        Wallet here = one.get("ann");
        Store released = one.store().open(new Member("Cart", "bob"), List.of());
        here.add(1);
        one.wire.setDown(true);
        assertThatThrownBy(() -> here.add(2)).hasMessageContaining("is queued");
        assertThatThrownBy(() -> here.add(4)).isInstanceOf(StoreException.class);
        released.close();
        one.wire.setDown(false);
        assertThat(other.get("ann").amounts()).containsExactly(1L, 2L);
        Instance.await(() -> count("reknit_object where owner = ''") == 1);
    }

    @Test
    void holdersOfDifferentLockKeys_doNotFenceEachOther() {
        BiFunction<String, Supplier<Long>, Long> locked = locked();
        assertThat(one.call(() -> locked.apply("earlier", () -> {
                    other.start(() -> locked.apply(
                                    "later", () -> other.get("stock").add(1)))
                            .join();
                    return one.get("stock").add(2);
                })))
                .isEqualTo(3);
    }

    @SuppressWarnings("unchecked")
    private static BiFunction<String, Supplier<Long>, Long> locked() {
        return WovenClasses.make(BiFunction.class, "OrderLock");
    }

    @Test
    void keys_arePagedInJavasOrder() {
        List<String> keys = List.of("", "%", "B", "a", "a ", "a/b", "\u00e4", "\ud83d\ude00", "\uff21");
        keys.forEach(each -> one.get(each).add(1));
        one.get(WovenClasses.load("CommandWallet"), "of another class").add(1);
        Checkpoints.release(one.get("never changed"));
        for (int from = 0; from < keys.size(); from++) {
            String after = from == 0 ? null : keys.get(from - 1);
            assertThat(other.call(() -> Checkpoints.keys(SharedNode.WALLET, after, 2)))
                    .isEqualTo(keys.subList(from, Math.min(keys.size(), from + 2)));
        }
    }

    @Test
    void passivatedObject_isReleased() {
        one.set("cacheBytes", "0").get("ann").add(1);
        Instance.await(() -> {
            System.gc();
            return count("reknit_object where owner = ''") == 1;
        });
        assertThat(one.get("ann").add(2)).isEqualTo(3);
    }

    @Test
    void messagesOfAProcessThatIsGone_areDeliveredByAnother() {
        List<String> delivered = new CopyOnWriteArrayList<>();
        other.deliveringTo(delivered::add);
        one.deliveringTo(message -> {
                    throw new IOException("down");
                })
                .mailbox("ann")
                .send("first");
        one.expire();
        Instance.await(() -> delivered.contains("first") && other.mailbox("ann").pending() == 0);
        other.close();
        assertThat(count("reknit_object where outbox")).isZero();
    }

    @Test
    void runningDelivery_endsBeforeTheHandover() {
        List<String> delivered = new CopyOnWriteArrayList<>();
        one.deliveringTo(message -> {
                    delivered.add(message);
                    awaitRequest();
                })
                .mailbox("ann")
                .send("first");
        Instance.await(() -> !delivered.isEmpty());
        assertThat(other.deliveringTo(delivered::add).mailbox("ann").pending()).isZero();
        assertThat(delivered).containsExactly("first");
    }

    @Test
    void deliveryThatOutlastsATakeover_removesNoLaterMessage() throws Exception {
        CompletableFuture<Thread> delivering = new CompletableFuture<>();
        CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
        Wallet.Sender here = one.deliveringTo(message -> {
                    if (!delivering.complete(Thread.currentThread())) {
                        throw new IOException("down");
                    }
                    mayReturn.join();
                })
                .mailbox("ann");
        here.send("first");
        Thread late = delivering.join();
        one.expire();
        Wallet.Sender there = other.deliveringTo(message -> {
                    if (!message.equals("first")) {
                        throw new IOException("down");
                    }
                })
                .mailbox("ann");
        Instance.await(() -> there.pending() == 0);
        one.skip(Duration.ofHours(1));
        here.send("second");
        mayReturn.complete(true);
        Instance.await(() -> Stream.of(late.getStackTrace())
                .noneMatch(each -> each.getClassName().equals(Delivery.class.getName())));
        assertThat(here.pending()).isEqualTo(1);
    }

    @Test
    void transfersInOppositeDirections_commitWithTheirRows() {
        Program.createLedger(database);
        CompletableFuture.allOf(transfers(one, "ann", "bob"), transfers(other, "bob", "ann"))
                .join();
        assertThat(one.get("ann").amounts()).hasSize(10);
        assertThat(one.get("bob").add(0)).isZero();
        assertThat(Program.sum(database)).isEqualTo(10);
    }

    private CompletableFuture<Boolean> transfers(SharedNode node, String from, String to) {
        return node.start(() -> {
            DataSource joined = AtomicDataSource.of(database);
            for (int i = 0; i < 5; i++) {
                node.get(from).atomicallyWith(node.get(to), () -> {
                    node.get(from).add(-1);
                    node.get(to).add(1);
                    Program.run(joined, "insert into ledger values (1)");
                });
            }
            return true;
        });
    }

    @Test
    void deadlockBetweenProcesses_failsOneCall() {
        Phaser bothInside = new Phaser(2);
        CompletableFuture<Boolean> first = crossing(one, "ann", "bob", bothInside);
        CompletableFuture<Boolean> second = crossing(other, "bob", "ann", bothInside);
        assertThat(first.join()).isTrue();
        assertThatThrownBy(second::join).hasCauseInstanceOf(CheckpointDeadlockException.class);
    }

    private static CompletableFuture<Boolean> crossing(SharedNode node, String kept, String needed, Phaser bothInside) {
        return node.start(() -> {
            node.get(kept).atomically(() -> {
                bothInside.arriveAndAwaitAdvance();
                node.get(needed).add(1);
            });
            return true;
        });
    }
}
