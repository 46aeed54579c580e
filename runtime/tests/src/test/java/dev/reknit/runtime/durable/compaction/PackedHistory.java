package dev.reknit.runtime.durable.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Notebook;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.history.Moment;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.restore.RestorePointsTest;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.OneByOne;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** Random changes, removals and compactions of notebooks, and a model of each moment. Odd seeds encrypt the store. */
final class PackedHistory {
    private static final int OBJECTS = 6;

    final SplittableRandom random;
    final KeyProvider keys;
    final List<Step> steps = new ArrayList<>();
    final Map<Integer, List<Integer>> model = new TreeMap<>();
    private int last;

    /** The states after an operation, and the objects that it changed atomically. */
    record Step(Instant time, long position, Map<Integer, List<Integer>> states, Set<Integer> bound) {
        Moment moment(boolean byTime) {
            return byTime ? new Moment(time, Long.MAX_VALUE) : new Moment(Instant.MAX, position);
        }
    }

    private record OneKey(String currentId) implements KeyProvider {
        @Override
        public SecretKey key(String id) {
            return new SecretKeySpec(new byte[32], "AES");
        }
    }

    PackedHistory(int seed) {
        random = new SplittableRandom(seed);
        keys = seed % 2 == 0 ? null : new OneKey("test");
    }

    Store open(Folder folder) {
        return OneByOne.open(folder, new FolderStoreSettings(World.LOG, keys, false));
    }

    static Store store() {
        return Stores.of(Environment.current()).named(Stores.DEFAULT);
    }

    static Class<? extends Notebook> type(int object) {
        return Notebook.KINDS.get(object % Notebook.KINDS.size());
    }

    static Identity identity(int object) {
        return new Identity(type(object).getSimpleName(), "" + object);
    }

    static Notebook get(int object) {
        return Checkpoints.get(type(object), "" + object);
    }

    void run(int count) {
        add(0);
        for (int i = 0; i < count; i++) {
            step(act(random.nextInt(OBJECTS)), store().durable());
        }
    }

    void step(Set<Integer> bound, long position) {
        steps.add(new Step(RestorePointsTest.endOfMillisecond(), position, new TreeMap<>(model), bound));
    }

    private Set<Integer> act(int object) {
        int other = (object + 1 + random.nextInt(OBJECTS - 1)) % OBJECTS;
        boolean bothExist = model.containsKey(object) && model.containsKey(other);
        switch (random.nextInt(bothExist ? 16 : 13)) {
            case 0, 1 -> CompactionScenario.compact();
            case 2, 3, 4 -> Checkpoints.find(type(object), "" + object).ifPresent(Checkpoints::release);
            case 5 -> {
                Checkpoints.remove(type(object), "" + object);
                model.remove(object);
            }
            case 6 -> Checkpoints.find(type(object), "" + object).ifPresent(Checkpoints::checkpoint);
            case 13, 14 -> {
                addToBoth(object, other);
                return Set.of(object, other);
            }
            case 15 ->
                assertThatThrownBy(() -> CompactionScenario.addToBoth(get(object), get(other), -1, true))
                        .isInstanceOf(ArithmeticException.class);
            default -> change(object);
        }
        return Set.of();
    }

    void add(int object) {
        change(object);
        step(Set.of(), store().durable());
    }

    private void change(int object) {
        Notebook notebook = get(object);
        notebook.add(++last);
        if (notebook instanceof Notebook.Unjournaled) {
            Checkpoints.release(notebook);
        }
        added(object);
    }

    void addToBoth(int object, int other) {
        CompactionScenario.addToBoth(get(object), get(other), ++last, false);
        added(object);
        added(other);
    }

    private void added(int object) {
        model.put(object, Notebook.after(model.getOrDefault(object, List.of()), last));
    }

    /** Returns an object that existed at a step; -1 if none did. */
    int anyAt(int step) {
        List<Integer> all = List.copyOf(steps.get(step).states().keySet());
        return all.isEmpty() ? -1 : all.get(random.nextInt(all.size()));
    }

    /** Restores an object and its partners in the model, and checks that the store has restored the same ones. */
    Set<Integer> restored(int object, int step, List<Identity> reported) {
        Map<Integer, List<Integer>> back =
                new TreeMap<>(Map.of(object, steps.get(step).states().get(object)));
        for (int i = step + 1; i < steps.size(); i++) {
            Map<Integer, List<Integer>> before = steps.get(i - 1).states();
            if (!Collections.disjoint(steps.get(i).bound(), back.keySet())) {
                steps.get(i).bound().forEach(each -> back.putIfAbsent(each, before.getOrDefault(each, List.of())));
            }
        }
        assertThat(reported)
                .containsExactlyInAnyOrderElementsOf(
                        back.keySet().stream().map(PackedHistory::identity).toList());
        model.putAll(back);
        return back.keySet();
    }

    /** Opens a store, and compares its objects before and after another compaction. */
    void check(Folder folder, Map<Integer, List<Integer>> expected) {
        try (World world = new World(open(folder))) {
            assertThat(states()).isEqualTo(expected);
            expected.keySet().forEach(each -> Checkpoints.release(get(each)));
            CompactionScenario.compact();
            assertThat(states()).isEqualTo(expected);
            assertThat(world.events(CheckpointEvent.Damaged.class)).isEmpty();
            assertThat(world.events(RecoveryEvent.Diverged.class)).isEmpty();
        }
    }

    /** Omits empty notebooks: a restore to a time may include the declaration before the first call. */
    static Map<Integer, List<Integer>> states() {
        Map<Integer, List<Integer>> found = new TreeMap<>();
        for (Class<? extends Notebook> type : Notebook.KINDS) {
            for (String key : Checkpoints.keys(type)) {
                found.put(Integer.valueOf(key), Checkpoints.get(type, key).numbers());
            }
        }
        found.values().removeIf(List::isEmpty);
        return found;
    }
}
