package dev.reknit.jdbc.woven;

import dev.reknit.AfterRecovery;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.shared.Parcels;
import dev.reknit.jdbc.shared.Registers;
import dev.reknit.jdbc.shared.Registers.Part;
import dev.reknit.jdbc.shared.Registers.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

@Checkpointed
public class StoredParcels implements Parcels {
    @Key
    private final String name;

    private final Map<Integer, Part> parcels = new HashMap<>();

    static final class Parcel implements Part {
        private final List<Integer> writers = new ArrayList<>();
        private Value value = new Value(0, Registers.OPENING);

        @Override
        public Value value() {
            return value;
        }

        @Override
        public Value replace(Value next) {
            Value before = value;
            value = next;
            writers.add(next.writer());
            return before;
        }
    }

    /** Locks nothing in advance. */
    public static final class Service implements Calls {
        @Override
        @Atomic
        public void atomically(Runnable task) {
            task.run();
        }

        @Override
        @Atomic
        public void with(Part argument, Runnable task) {
            task.run();
        }
    }

    /** Has an index that its method only adds to. */
    @Checkpointed
    public static class Indexed extends StoredParcels {
        private final transient Set<Integer> index = new HashSet<>();

        public Indexed(String name) {
            super(name);
        }

        @AfterRecovery
        private void index() {
            parcels().forEach((number, _) -> index.add(number));
        }

        @Override
        public int indexed() {
            return index.size();
        }
    }

    /** Has listeners that an index could not be told from. */
    @Checkpointed
    public static class Observed extends Indexed {
        final transient List<Runnable> listeners = new ArrayList<>();

        public Observed(String name) {
            super(name);
        }
    }

    /** Has the remedy for {@link Observed}. */
    @Checkpointed
    public static class Declared extends Indexed {
        @Ephemeral
        final List<Runnable> listeners = new ArrayList<>(List.of(() -> {}));

        public Declared(String name) {
            super(name);
        }

        @Override
        public int indexed() {
            return super.indexed() + 100 * listeners.size();
        }
    }

    public StoredParcels(String name) {
        this.name = name;
    }

    @Override
    public Map<Integer, Part> parcels() {
        return parcels;
    }

    @Override
    @Journaled
    public void open(int from, int to) {
        for (int number = from; number < to; number++) {
            parcels.put(number, new Parcel());
        }
    }

    @Override
    @Journaled
    public void change(Runnable task) {
        task.run();
    }

    @Override
    public int indexed() {
        return parcels.size();
    }

    @Override
    public String toString() {
        return name;
    }
}
