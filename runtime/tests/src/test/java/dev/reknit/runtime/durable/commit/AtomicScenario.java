package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Depot;
import dev.reknit.runtime.durable.Purse;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.VerifyChecks;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.crash.CrashScenario;
import java.util.ArrayList;
import java.util.List;

/**
 * Transactions on objects of one or two stores, mixed with journaled calls, failures and checkpoints. The combined
 * state is recorded after each call. After a crash, it must equal the state after the last acknowledged call or after a
 * later one.
 */
final class AtomicScenario implements CrashScenario {
    private static final String BEGINNING = "one {} 0 null 0, other {} 0 null 0, main 0";

    private final boolean severalStores;
    private final List<String> states = new ArrayList<>(List.of(BEGINNING));
    private final List<World> vanished = new ArrayList<>();
    private int acknowledged;

    /** Whether the next start only recovers. */
    private boolean onlyRecovers;

    AtomicScenario(boolean severalStores) {
        this.severalStores = severalStores;
    }

    /**
     * Ends the first start after the workload as soon as it has recovered, so that all its operations belong to
     * recovery.
     */
    AtomicScenario recoveringFirst() {
        onlyRecovers = true;
        return this;
    }

    /** The objects in one process. */
    private final class Process {
        final Stock one = new Stock("one");
        final Stock other = new Stock("other");
        final Purse purse = new Purse("main");

        Process(World world) {
            assertThat(states.subList(acknowledged, states.size())).contains(now());
            assertThat(world.events(RecoveryEvent.Diverged.class)).isEmpty();
            states.clear();
            states.add(now());
            acknowledged = 0;
        }

        String now() {
            return one + ", " + other + ", " + purse;
        }

        void call(Runnable call) {
            try {
                call.run();
                states.add(now());
                acknowledged = states.size() - 1;
            } catch (StoreException unknown) {
                states.add(now());
                throw unknown;
            }
        }

        void move(long count) {
            call(() -> Depot.move(one, other, "nut", count));
        }

        /** Both stores have changes at stake, and either may decide. */
        void buy(Stock from, long count) {
            if (severalStores) {
                call(() -> Depot.run(() -> {
                    from.take("nut", count);
                    purse.add(count);
                }));
            }
        }

        void payBack(long count) {
            if (severalStores) {
                call(() -> Depot.run(() -> {
                    purse.add(-count);
                    one.add("nut", count);
                }));
            }
        }

        void fail() {
            String before = now();
            try {
                Depot.run(() -> {
                    one.take("nut", 1);
                    other.count(7);
                    if (severalStores) {
                        purse.add(1);
                    }
                    throw new IllegalStateException("as it was meant");
                });
                throw new AssertionError("did not throw");
            } catch (IllegalStateException expected) {
                assertThat(now()).isEqualTo(before);
            }
        }
    }

    @Override
    public void work(Folder folder) {
        run(folder, process -> {
            process.call(() -> process.one.add("nut", 50));
            process.move(3);
            process.buy(process.one, 1);
            process.fail();
            process.call(() -> process.other.add("nut", 1));
            Checkpoints.checkpoint(process.one);
            process.move(1);
            process.payBack(1);
            process.buy(process.other, 2);
            Checkpoints.checkpoint(process.other);
            Checkpoints.checkpoint(process.purse);
            process.move(1);
        });
        run(folder, process -> {
            process.move(1);
            process.buy(process.one, 1);
            process.fail();
            for (int i = 0; i < 4; i++) {
                process.move(2);
                process.buy(process.one, 1);
            }
            Checkpoints.checkpoint(process.one);
            process.payBack(2);
            Checkpoints.checkpoint(process.one);
            process.move(1);
        });
    }

    @Override
    public void recover(Folder folder) {
        if (onlyRecovers) {
            onlyRecovers = false;
            run(folder, process -> {});
            return;
        }
        run(folder, process -> {
            process.fail();
            process.call(() -> process.one.add("nut", 10));
            process.move(2);
            process.buy(process.one, 2);
            Checkpoints.checkpoint(process.one);
            process.payBack(1);
        });
        run(folder, process -> {});
    }

    @FunctionalInterface
    private interface Work {
        void in(Process process);
    }

    /** Runs a process that shuts down cleanly or just stops. */
    private void run(Folder folder, Work work) {
        vanished.forEach(World::bury);
        vanished.clear();
        World world = new World(new SharedFolder(folder, "s"));
        boolean done = false;
        try {
            Stores.of(world.environment()).bind("purses", World.open(new SharedFolder(folder, "p")));
            VerifyChecks.assertPassed(world);
            work.in(new Process(world));
            done = true;
        } finally {
            if (done) {
                world.close();
            } else {
                world.vanish();
                vanished.add(world);
            }
        }
    }
}
