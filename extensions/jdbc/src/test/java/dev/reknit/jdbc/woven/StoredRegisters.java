package dev.reknit.jdbc.woven;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.shared.Registers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

@Checkpointed
public class StoredRegisters implements Registers {
    @Key
    private final String name;

    private Value value = new Value(0, OPENING);
    private Cell part = new Cell();
    private Value[] array = {new Value(0, OPENING)};
    private List<String> notes = new ArrayList<>();
    private final List<Value> list = new ArrayList<>(List.of(new Value(0, OPENING)));
    private final Map<Value, Boolean> map = new HashMap<>(Map.of(new Value(0, OPENING), true));
    private final Multiset<Value> bag = HashMultiset.create(List.of(new Value(0, OPENING)));

    static final class Cell implements Part {
        private Value value = new Value(0, OPENING);

        @Override
        public Value value() {
            return value;
        }

        @Override
        public Value replace(Value next) {
            Value before = value;
            value = next;
            return before;
        }
    }

    /** Runs a task as an atomic call that locks nothing in advance, and uses untracked parts in woven code. */
    public static final class Service implements Executor, BiFunction<Value[], Value, Value>, Bags {
        @Override
        @Atomic
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Value apply(Value[] array, Value next) {
            Value before = array[0];
            array[0] = next;
            return before;
        }

        @Override
        public Value valueOf(Multiset<Value> bag) {
            return bag.iterator().next();
        }

        @Override
        public Value replace(Multiset<Value> bag, Value next) {
            Value before = valueOf(bag);
            bag.remove(before);
            bag.add(next);
            return before;
        }
    }

    public StoredRegisters(String name) {
        this.name = name;
    }

    @Override
    public Value value() {
        return value;
    }

    @Override
    @Journaled
    public Value replace(Value next) {
        Value before = value;
        value = next;
        return before;
    }

    @Override
    public Part part() {
        return part;
    }

    @Override
    public Value[] array() {
        return array;
    }

    @Override
    public List<Value> list() {
        return list;
    }

    @Override
    public Map<Value, Boolean> map() {
        return map;
    }

    @Override
    public Multiset<Value> bag() {
        return bag;
    }

    @Override
    public List<String> notes() {
        return notes;
    }

    @Override
    public String toString() {
        return name;
    }
}
