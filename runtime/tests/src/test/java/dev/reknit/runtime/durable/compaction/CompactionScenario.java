package dev.reknit.runtime.durable.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Atomic;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.LentFolder;
import dev.reknit.runtime.durable.Notebook;
import dev.reknit.runtime.durable.VerifyChecks;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.CrashScenario;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;

/** Random operations on keyed objects, with compactions and restarts between them, checked against a model. */
public final class CompactionScenario implements CrashScenario {
    private final Random random;
    private final int steps;
    private final List<Slot> slots = new ArrayList<>();
    private final List<World> vanished = new ArrayList<>();

    /** The acknowledged states, and those after the running operation. */
    private Map<Slot, List<Integer>> acknowledged = Map.of();

    private Map<Slot, List<Integer>> attempted = Map.of();
    private int last;

    private record Slot(Class<? extends Notebook> type, String key) {
        Notebook get() {
            return Checkpoints.get(type, key);
        }
    }

    CompactionScenario(long seed, int keys, int steps) {
        this.random = new Random(seed);
        this.steps = steps;
        for (int i = 0; i < keys; i++) {
            slots.add(new Slot(Notebook.KINDS.get(i % Notebook.KINDS.size()), "key" + i));
        }
    }

    /** Compacts the default store, and waits for that. */
    public static void compact() {
        DurableStore store = Durables.of(Environment.current()).known(Stores.DEFAULT);
        if (store != null) {
            Checkpoints.join(store.submit(Compactor.of(store)::compact));
        }
    }

    @Override
    public void work(Folder folder) {
        run(folder, true, this::steps);
        run(folder, true, this::steps);
    }

    @Override
    public void recover(Folder folder) {
        run(folder, true, () -> {
            check();
            add(slots.get(0));
            compact();
        });
        run(folder, true, this::check);
    }

    /** Runs a process that is left for the caller to crash. */
    void workUntilKilled(Folder folder) {
        run(folder, false, this::steps);
    }

    private void steps() {
        for (int i = 0; i < steps; i++) {
            step(slots.get(random.nextInt(slots.size())), slots.get(random.nextInt(slots.size())));
        }
    }

    private void step(Slot slot, Slot other) {
        switch (random.nextInt(20)) {
            case 0, 1, 2 -> compact();
            case 3, 4, 5, 6 -> Checkpoints.find(slot.type, slot.key).ifPresent(Checkpoints::release);
            case 7 -> change(List.of(slot), any -> List.of(), () -> Checkpoints.remove(slot.type, slot.key));
            case 8 -> change(List.of(slot), any -> List.of(), () -> Checkpoints.delete(slot.type, slot.key));
            case 9 -> Checkpoints.checkpoint(slot.get());
            case 10, 11 -> {
                last++;
                change(
                        List.of(slot, other),
                        old -> Notebook.after(old, last),
                        () -> addToBoth(slot.get(), other.get(), last, false));
            }
            case 12 -> rollBack(slot, other);
            case 13 ->
                assertThat(slot.get().numbers()).as("%s", slot).isEqualTo(acknowledged.getOrDefault(slot, List.of()));
            default -> add(slot);
        }
    }

    private void add(Slot slot) {
        last++;
        change(List.of(slot), old -> Notebook.after(old, last), () -> {
            Notebook notebook = slot.get();
            notebook.add(last);
            if (notebook instanceof Notebook.Unjournaled) {
                Checkpoints.checkpoint(notebook);
            }
        });
    }

    private static void rollBack(Slot slot, Slot other) {
        try {
            addToBoth(slot.get(), other.get(), -1, true);
        } catch (ArithmeticException expected) {
            assertThat(slot.get().numbers()).doesNotContain(-1);
        }
    }

    @Atomic
    static void addToBoth(Notebook one, Notebook other, int number, boolean fails) {
        one.add(number);
        other.add(number);
        if (fails) {
            throw new ArithmeticException();
        }
    }

    private void change(List<Slot> changed, UnaryOperator<List<Integer>> model, Runnable operation) {
        attempted = new HashMap<>(acknowledged);
        changed.forEach(each -> attempted.put(each, model.apply(attempted.getOrDefault(each, List.of()))));
        attempted.values().removeIf(List::isEmpty);
        operation.run();
        acknowledged = attempted;
    }

    private void check() {
        Map<Slot, List<Integer>> found = new HashMap<>();
        for (Class<? extends Notebook> type : Notebook.KINDS) {
            for (String key : Checkpoints.keys(type)) {
                found.put(
                        new Slot(type, key),
                        Checkpoints.find(type, key).orElseThrow().numbers());
            }
        }
        found.values().removeIf(List::isEmpty);
        if (!found.equals(attempted)) {
            assertThat(found).containsExactlyInAnyOrderEntriesOf(acknowledged);
        }
        acknowledged = found;
        attempted = found;
    }

    private void run(Folder folder, boolean closes, Runnable process) {
        vanished.forEach(World::bury);
        vanished.clear();
        World world = new World(World.open(new LentFolder(folder)), VirtualTime.manual());
        boolean done = false;
        try {
            VerifyChecks.assertPassed(world);
            process.run();
            assertThat(world.events(CheckpointEvent.Damaged.class)).isEmpty();
            assertThat(world.events(RecoveryEvent.Diverged.class)).isEmpty();
            done = closes;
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
