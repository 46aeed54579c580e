package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CheckpointDeadlockException;
import dev.reknit.Durability;
import dev.reknit.LockTimeoutException;
import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.Wallet;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.RestorePoint;
import dev.reknit.runtime.durable.RestorePoints;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFailedException;
import dev.reknit.runtime.store.StoreLockedException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Two processes call the objects of a shared store in turn or at once, and both see one consistent state.
 *
 * <p>{@code add} appends an amount to a wallet and returns the sum. A wallet from {@code get} can be used by any
 * process, whereas one from {@code construct} belongs to its process until it is released.
 */
@Timeout(120)
@Tag("integration")
public class SharedObjectsTest {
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

    /** Returns once a node has sent further statements. */
    private static void awaitStatements(SharedNode node, int before) {
        Instance.await(() -> node.wire.messages() > before);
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
        assertThat(there.size()).isEqualTo(3);
        assertThat(there.amounts()).containsExactly(1L, 2L, 4L);
        Checkpoints.checkpoint(here);
        assertThat(there.add(8)).isEqualTo(15);
        assertThat(one.get(type, "ann")).isSameAs(here);
        assertThat(here.amounts()).containsExactly(1L, 2L, 4L, 8L);
        assertThat(one.warnings()).isEmpty();
        assertThat(other.warnings()).isEmpty();
    }

    @Test
    void manyCallsInTurn_causeACheckpoint_andLogNoWarning() {
        for (int i = 1; i <= 300; i++) {
            assertThat((i % 2 == 0 ? one : other).get("ann").add(1)).isEqualTo(i);
        }
        Instance.await(() -> count("reknit_file where name not like '%.log' and size > 0") > 0);
        assertThat(one.get("ann").amounts()).hasSize(300);
        assertThat(one.warnings()).isEmpty();
        assertThat(other.warnings()).isEmpty();
    }

    @Test
    void sameKeysCreatedAtOnce_areOneObjectEach_andLogNoWarning() {
        Phaser together = new Phaser(2);
        Stream.of(one, other)
                .map(node -> node.start(() -> IntStream.range(0, 20)
                        .mapToLong(key -> {
                            together.arriveAndAwaitAdvance();
                            return node.get("key " + key).add(1);
                        })
                        .sum()))
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(IntStream.range(0, 20))
                .allMatch(key -> one.get("key " + key).amounts().size() == 2);
        assertThat(one.warnings()).isEmpty();
        assertThat(other.warnings()).isEmpty();
    }

    @Test
    void objectThatIsOnlyRead_leavesNoRow() {
        assertThat(one.get("ann").size()).isZero();
        one.get("ann").atomically(() -> {});
        assertThatThrownBy(() -> one.get("ann").atomically(() -> {
                    one.get("ann").add(1);
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class);
        assertThat(count("reknit_object") + count("reknit_lease where name like '%ann'"))
                .isZero();
        assertThat(one.get("ann").add(2)).isEqualTo(2);
    }

    @Test
    void largeObject_isReloadedByCallsAndGetters() {
        Wallet.Rich here = one.get("ann");
        here.atomically(() -> LongStream.range(0, 20_000).forEach(each -> here.add(each << 24)));
        Checkpoints.checkpoint(here);
        assertThat(count("reknit_file where size > 65536")).isPositive();
        assertThat(other.get("ann").amounts()).hasSize(20_000);
        here.add(1);
        assertThat(other.get("ann").size()).isEqualTo(20_001);
        other.get("ann").add(1);
        Checkpoints.checkpoint(here);
        assertThat(here.amounts()).hasSize(20_002).isEqualTo(other.get("ann").amounts());
    }

    @Test
    void restorePoint_isRestoredForAllProcesses() {
        one.get("ann").add(1);
        RestorePoint point = RestorePoints.create(one.get("ann"));
        other.get("ann").add(2);
        RestorePoints.restore(one.get("ann"), point);
        assertThat(other.get("ann").amounts()).containsExactly(1L);
    }

    @Test
    void callWithinAFailingCall_isRolledBackForAllProcesses() {
        Wallet.Rich ann = one.get("ann");
        one.get("bob").add(1);
        assertThatThrownBy(() -> ann.changing(() -> {
                    one.get("bob").add(2);
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class);
        ann.changing(() -> {
            one.get("bob").add(4);
            one.get("bob").add(8);
        });
        assertThat(other.get("bob").amounts()).containsExactly(1L, 4L, 8L);
        assertThat(other.get("ann").amounts()).containsExactly(0L);
        assertThat(one.warnings()).isEmpty();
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

    @Test
    void runningCall_holdsBackTheCallsOfOthers_butNotTheirGetters() {
        Wallet.Rich here = one.get("ann");
        here.add(1);
        Wallet there = other.pause().get("ann");
        List<CompletableFuture<Long>> waiting = new ArrayList<>();
        here.atomically(() -> {
            here.add(2);
            assertThat(other.start(there::size).join()).isEqualTo(1);
            int before = other.wire.messages();
            waiting.add(other.start(() -> there.add(4)));
            awaitStatements(other, before);
        });
        assertThat(waiting.get(0).join()).isEqualTo(7);
    }

    @Test
    void callThatWaitsTooLong_isRejected() {
        Wallet there = other.set("timeout", "1s").get("ann");
        there.add(1);
        one.get("ann")
                .atomically(() -> assertThatThrownBy(other.start(() -> there.add(2))::join)
                        .hasCauseInstanceOf(LockTimeoutException.class)
                        .hasMessageContaining("ann"));
        assertThat(there.add(4)).isEqualTo(5);
    }

    @Test
    void getters_neverSeeAReloadHalfDone() {
        Wallet here = one.get("ann");
        here.add(1);
        CompletableFuture<Long> writes = other.start(() ->
                LongStream.range(0, 40).map(each -> other.get("ann").add(1)).sum());
        Stream.generate(() -> one.start(() -> {
                    for (int seen = 1; !writes.isDone(); ) {
                        int size = here.size();
                        assertThat(size).isGreaterThanOrEqualTo(seen);
                        seen = size;
                    }
                    return true;
                }))
                .limit(3)
                .toList()
                .forEach(CompletableFuture::join);
        writes.join();
        assertThat(here.amounts()).hasSize(41);
    }

    @Test
    void constructedObject_staysUntilItIsReleased() {
        other.pause().get("ann").add(1);
        Wallet constructed = one.construct("ann");
        int before = other.wire.messages();
        CompletableFuture<Long> waiting = other.start(() -> other.get("ann").add(4));
        awaitStatements(other, before + 10);
        other.skip(Duration.ofSeconds(30));
        assertThatThrownBy(waiting::join)
                .hasCauseInstanceOf(StoreLockedException.class)
                .hasMessageContaining("Checkpoints.get");
        before = other.wire.messages();
        waiting = other.start(() -> other.get("ann").add(4));
        awaitStatements(other, before + 10);
        assertThat(constructed.add(2)).isEqualTo(3);
        Checkpoints.release(constructed);
        assertThat(waiting.join()).isEqualTo(7);
    }

    /** The statements of the earlier version are played by the test. */
    @Test
    void objectThatAProcessOfAnEarlierVersionHolds_isRejectedUntilThatHasStopped() {
        one.get("ann").add(1);
        sql.update("update reknit_file set name = 'shared' where size = 0");
        sql.update(
                "insert into reknit_lease (name, token, holder, process, expires) values ('process old', 1, 'old-host', '', ?)",
                Leases.FENCED / 2);
        sql.update("update reknit_object set owner = 'process old', movable = true");
        CompletableFuture<Long> call = other.start(() -> other.get("ann").add(2));
        Instance.await(() -> {
            sql.update("update reknit_lease set expires = expires + 1 where name = 'process old'");
            return call.isDone();
        });
        assertThatThrownBy(call::join)
                .rootCause()
                .isInstanceOf(StoreLockedException.class)
                .hasMessageContainingAll("old-host", "Stop that process");

        sql.update("update reknit_lease set expires = 1 where name = 'process old'");
        assertThat(other.get("ann").add(2)).isEqualTo(3);
        assertThat(count("reknit_file where name = 'shared'")).isZero();
        assertThat(count("reknit_object o join reknit_lease l on l.name = o.owner where l.expires = " + Leases.FENCED))
                .isOne();
    }

    @Test
    void objectThatAnotherProcessHasChanged_keepsItsIdentityUntilItIsReleased() {
        Wallet here = one.get("ann");
        other.get("ann").add(1);
        assertThatThrownBy(() -> one.construct("ann")).isInstanceOf(IllegalStateException.class);
        Checkpoints.release(here);
        assertThatThrownBy(() -> here.add(2)).isInstanceOf(IllegalStateException.class);
        assertThat(one.get("ann").add(4)).isEqualTo(5);
    }

    @Test
    void objectsThatReferToEachOther_areReloadedSeparately() {
        Wallet.Rich ann = one.get("ann");
        ann.link(one.get("bob"));
        one.get("bob").link(ann);
        assertThat(other.get("ann").linked().add(1)).isEqualTo(1);
        assertThat(ann.linked().add(2)).isEqualTo(3);
        assertThat(other.get("ann").linked()).isSameAs(other.get("bob"));
        assertThat(ann.linked()).isSameAs(one.get("bob"));
    }

    @Test
    void processWhoseLeaseHasExpired_readsNothingStale_andLosesNothing() {
        Wallet here = one.get("ann");
        here.addUnjournaled(1);
        one.expire();
        assertThat(other.get("ann").add(2)).isEqualTo(3);
        assertThat(here.amounts()).containsExactly(1L, 2L);
        assertThat(here.add(4)).isEqualTo(7);
    }

    @Test
    void constructedObjectOfAPausedProcess_isTakenOver_andFenced() {
        Wallet here = one.construct("ann");
        here.add(1);
        one.expire();
        other.get("ann").add(2);
        assertThatThrownBy(() -> here.add(4)).isInstanceOf(StoreFailedException.class);
        assertThat(one.events.withCode(StoreCode.DATABASE_LEASE_LOST)).hasSize(1);
        assertThat(other.get("ann").amounts()).containsExactly(1L, 2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callThatLosesItsLock_commitsOnlyIfNobodyCameBetween(boolean isOvertaken) {
        Wallet.Rich here = one.pause().get("ann");
        here.add(1);
        Wallet bob = one.get("bob");
        Runnable call = () -> here.atomically(() -> {
            here.add(2);
            one.wire.cutAt(one.wire.messages() + 1, false);
            // On the connection of the call, which breaks. Paused, the getter locks no row, which would reconnect.
            assertThat(UndoLog.readPaused(bob::size)).isZero();
            if (isOvertaken) {
                other.start(() -> other.get("ann").add(4)).join();
            }
        });
        if (isOvertaken) {
            assertThatThrownBy(call::run).isInstanceOf(StoreException.class).hasMessageContaining("was not committed");
        } else {
            call.run();
        }
        assertThat(here.amounts()).containsExactly(1L, isOvertaken ? 4L : 2L);
        assertThat(other.get("ann").amounts()).isEqualTo(here.amounts());
    }

    @Test
    void commitThatAFailoverLost_isReportedByTheNextCall() {
        Wallet here = one.get("ann");
        here.add(1);
        here.add(2);
        loseLastCommit();
        assertThat(here.add(8)).isEqualTo(9);
        assertThat(one.events.withCode(StoreCode.DATABASE_WRITES_LOST)).hasSize(1);
    }

    @Test
    void commitThatReplacesALostOne_isNotMistakenForIt() {
        Wallet here = one.get("ann");
        here.add(1);
        here.add(2);
        loseLastCommit();
        other.get("ann").add(4);
        assertThat(here.amounts()).containsExactly(1L, 4L);
    }

    private void loseLastCommit() {
        sql.update("delete from reknit_piece where number = (select version from reknit_object)");
        sql.update("update reknit_object set version = version - 1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void connectionThatBreaksAtAnyStatement_losesAndDuplicatesNothing(boolean afterIt) {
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
    void cachedObjectThatAnotherProcessHasRemoved_startsAgainWhenItIsRequested() {
        one.get("ann").add(1);
        other.call(() -> Checkpoints.remove(SharedNode.WALLET, "ann"));
        assertThat(one.get("ann").size()).isZero();
        assertThat(one.call(() -> Checkpoints.find(SharedNode.WALLET, "ann").isPresent()))
                .isFalse();
        assertThat(one.get("ann").add(2)).isEqualTo(2);
        assertThat(other.get("ann").amounts()).containsExactly(2L);
        assertThat(one.warnings()).isEmpty();
    }

    @Test
    void firstCallThatDoesNotCommit_leavesTheConstructedState() {
        Wallet.Rich here = one.pause().get("ann");
        assertThatThrownBy(() -> here.changing(() -> one.wire.setDown(true))).isInstanceOf(StoreException.class);
        one.wire.setDown(false);
        assertThat(here.amounts()).isEmpty();
        assertThat(here.add(1)).isEqualTo(1);
    }

    @Test
    void outage_rejectsCalls_andDefersReleases() {
        Wallet here = one.get("ann");
        Store released = one.store().open(new Member("Cart", "bob"), List.of());
        released.append(1, to -> to.putInt(1), Durability.SYNC);
        here.add(1);
        one.wire.setDown(true);
        assertThatThrownBy(() -> here.add(2)).isInstanceOf(StoreException.class);
        assertThatThrownBy(here::size).isInstanceOf(StoreException.class);
        assertThatThrownBy(() -> released.append(1, to -> to.putInt(2), Durability.SYNC))
                .hasMessageContaining("is queued");
        released.close();
        one.wire.setDown(false);
        Instance.await(() -> count("reknit_object where owner like 'process%'") == 0);
        assertThat(here.add(4)).isEqualTo(5);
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
    void passivatedObject_isCollected() {
        WeakReference<Wallet> passive =
                new WeakReference<>(one.set("cacheBytes", "0").get("ann"));
        one.get("ann").add(1);
        Instance.await(() -> {
            System.gc();
            return passive.refersTo(null);
        });
        assertThat(one.get("ann").add(2)).isEqualTo(3);
    }

    @Test
    void transfersInOppositeDirections_commitBothObjects() {
        Stream.of(transfers(one, "ann", "bob"), transfers(one, "bob", "ann"), transfers(other, "bob", "ann"))
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(one.get("ann").amounts()).hasSize(30);
        assertThat(List.of(other.get("ann").add(0), other.get("bob").add(0))).containsExactly(10L, -10L);
        assertThat(one.warnings()).isEmpty();
    }

    private static CompletableFuture<Boolean> transfers(SharedNode node, String from, String to) {
        return node.start(() -> {
            for (int i = 0; i < 10; i++) {
                node.transfer(from, to, () -> {});
            }
            return true;
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transferWhoseConnectionBreaksAtAnyStatement_isAllOrNothing(boolean afterIt) {
        one.pause().transfer("ann", "bob", () -> {});
        long acknowledged = 1;
        for (int step = 1, last = 1; step <= last; step++) {
            other.transfer("ann", "bob", () -> {});
            acknowledged++;
            int before = one.wire.messages();
            one.wire.cutAt(before + step, afterIt);
            try {
                one.transfer("ann", "bob", () -> {});
                acknowledged++;
            } catch (StoreException rejected) {
                assertThat(rejected).hasMessageStartingWith("Cannot l"); // Locking or loading, before the body.
            }
            last = Math.max(last, one.wire.messages() - before);
            one.wire.cutAt(0, false);
            for (SharedNode each : List.of(one, other)) {
                assertThat(each.get("ann").size()).isEqualTo(acknowledged);
                assertThat(each.get("bob").amounts()).hasSize((int) acknowledged);
            }
        }
    }

    @Test
    void transferToAConstructedObject_isRejected() {
        Wallet constructed = one.construct("bob");
        Wallet.Rich ann = one.get("ann");
        assertThatThrownBy(() -> one.call(() -> {
                    ann.atomicallyWith(constructed, () -> constructed.add(ann.add(1)));
                    return true;
                }))
                .isInstanceOf(RefusedCallException.class)
                .hasMessageContaining("Checkpoints.get");
        assertThat(ann.amounts()).isEmpty();
        assertThat(constructed.amounts()).isEmpty();
    }

    @Test
    void deadlockBetweenProcesses_failsOneCall() {
        Phaser bothInside = new Phaser(2);
        CompletableFuture<Boolean> first = crossing(one, "ann", "bob", bothInside);
        CompletableFuture<Boolean> second = crossing(other, "bob", "ann", bothInside);
        List<Throwable> failures = Stream.of(first, second)
                .flatMap(each -> Stream.ofNullable(
                        each.handle((done, failure) -> failure).join()))
                .toList();
        assertThat(failures)
                .singleElement()
                .extracting(Throwable::getCause)
                .isInstanceOf(CheckpointDeadlockException.class);
        assertThat(one.get("ann").add(0) + one.get("bob").add(0)).isEqualTo(1);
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
