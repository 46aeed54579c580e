package dev.reknit.runtime.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.JournalMode;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.crash.CrashScenario;
import java.util.ArrayList;
import java.util.List;

/**
 * Two durable objects with journaled calls, failing calls and checkpoints, across several processes. Every state is
 * recorded. After a crash, an object must be in its last acknowledged state or a later one.
 */
final class DurableScenario implements CrashScenario {
    private final History main = new History("main");
    private final History other = new History("other");

    /** Each has a thread, and there are many thousands of them. */
    private final List<World> vanished = new ArrayList<>();

    private final JournalMode mode;

    DurableScenario(JournalMode mode) {
        this.mode = mode;
    }

    /** What the callers know about one object. */
    private final class History {
        final String name;
        final List<String> states = new ArrayList<>();
        int acknowledged;

        History(String name) {
            this.name = name;
            states.add(name + " {} 0 null 0");
        }

        /** The object in a new process. */
        Stock open(World world) {
            Stock stock = mode == JournalMode.CALLS ? new CommandStock(name) : new Stock(name);
            List<String> possible = states.subList(acknowledged, states.size());
            assertThat(possible)
                    .as("after %s acknowledged states", acknowledged + 1)
                    .contains(stock.toString());
            assertThat(world.events(RecoveryEvent.Diverged.class)).isEmpty();
            states.clear();
            states.add(stock.toString());
            acknowledged = 0;
            return stock;
        }

        /** Makes a call that a crash may interrupt. */
        void call(Stock stock, Runnable call) {
            try {
                call.run();
                note(stock);
                acknowledged = states.size() - 1;
            } catch (StoreException unknown) {
                note(stock);
                throw unknown;
            }
        }

        /** Makes a call that is not acknowledged until a later one is durable. */
        void callAsynchronously(Stock stock, Runnable call) {
            call.run();
            note(stock);
        }

        private void note(Stock stock) {
            if (!states.get(states.size() - 1).equals(stock.toString())) {
                states.add(stock.toString());
            }
        }
    }

    @Override
    public void work(Folder folder) {
        run(folder, world -> {
            Stock stock = main.open(world);
            main.call(stock, () -> stock.add("nut", 3));
            main.call(stock, () -> stock.add("bolt", 4));
            Checkpoints.checkpoint(stock);
            main.callAsynchronously(stock, () -> Stock.correct(stock, 100));
            main.call(stock, () -> stock.add("nut", 5));
            main.callAsynchronously(stock, () -> stock.count(7));
            fail(main, stock);
            Stock second = other.open(world);
            other.call(second, () -> second.add("gear", 1));
            main.call(stock, () -> stock.take("bolt", 4));
            fail(main, stock);
            Checkpoints.checkpoint(stock);
            addMany(main, stock, 4);
            Checkpoints.checkpoint(stock);
            other.call(second, () -> second.add("gear", 1));
        });
        run(folder, world -> {
            Stock second = other.open(world);
            other.callAsynchronously(second, () -> second.hurry("gear", 2));
            other.callAsynchronously(second, () -> second.hurry("gear", 3));
            Checkpoints.checkpoint(second);
            other.acknowledged = other.states.size() - 1;
            Stock stock = main.open(world);
            fail(main, stock);
            main.callAsynchronously(stock, () -> stock.count(1));
            addMany(main, stock, 25);
            Checkpoints.checkpoint(second);
            other.call(second, () -> second.add("gear", 1));
        });
    }

    @Override
    public void recover(Folder folder) {
        run(folder, world -> {
            Stock stock = main.open(world);
            fail(main, stock);
            main.call(stock, () -> stock.add("again", 1));
            Stock second = other.open(world);
            Checkpoints.checkpoint(stock);
            other.call(second, () -> second.add("again", 2));
            main.call(stock, () -> stock.add("again", 1));
        });
        run(folder, world -> {
            Stock unused = main.open(world);
            unused = other.open(world);
        });
    }

    private static void addMany(History history, Stock stock, int count) {
        for (int i = 0; i < count; i++) {
            String item = "a rather long name of an item, so that segments are filled " + i % 3;
            history.call(stock, () -> stock.add(item, 1));
        }
    }

    /** A call that throws for an external reason leaves no change, even after a crash during the call. */
    private static void fail(History history, Stock stock) {
        String before = stock.toString();
        Stock.OUTSIDE.set(() -> {
            awaitAll(stock); // If the call wrote an entry, this would make it durable.
            return true;
        });
        try {
            stock.take("nut", 1);
            throw new AssertionError("did not throw");
        } catch (IllegalStateException | StoreException expected) {
            assertThat(stock).hasToString(before);
            if (expected instanceof StoreException unsafe) {
                throw unsafe;
            }
        } finally {
            Stock.OUTSIDE.remove();
        }
        failAround(history, stock);
    }

    /**
     * A checkpointed call rolls back the journaled calls that have returned inside it. Once it has thrown, they are
     * permanently gone.
     */
    private static void failAround(History history, Stock stock) {
        String before = stock.toString();
        int known = history.states.size();
        Stock.ADDED.set(() -> history.note(stock));
        Stock.OUTSIDE.set(() -> true);
        try {
            stock.addTwice("nut", 1);
            throw new AssertionError("did not throw");
        } catch (IllegalStateException expected) {
            assertThat(stock).hasToString(before);
        } finally {
            Stock.ADDED.remove();
            Stock.OUTSIDE.remove();
        }
        if (Stores.of(Environment.current()).named(Stores.DEFAULT).failure() == null) {
            history.states.subList(known, history.states.size()).clear();
        }
    }

    private static void awaitAll(Stock stock) {
        Stores.of(Environment.current())
                .named(Stores.DEFAULT)
                .awaitDurable(Checkpoints.status(stock).position());
    }

    /** Runs a process that shuts down cleanly or just stops. */
    private void run(Folder folder, Process process) {
        vanished.forEach(World::bury);
        vanished.clear();
        World world = new World(new LentFolder(folder));
        boolean done = false;
        try {
            VerifyChecks.assertPassed(world);
            process.in(world);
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

    @FunctionalInterface
    private interface Process {
        void in(World world);
    }
}
