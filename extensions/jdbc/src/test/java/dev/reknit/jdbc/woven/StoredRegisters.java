package dev.reknit.jdbc.woven;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.shared.Registers;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

@Checkpointed
public class StoredRegisters implements Registers {
    @Key
    private final String name;

    private Value value = new Value(0, OPENING);
    private Cell part = new Cell();
    private Value[] array = {new Value(0, OPENING)};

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

    /** Runs a task as an atomic call that locks nothing in advance, and assigns array elements in woven code. */
    public static final class Service implements Executor, BiFunction<Value[], Value, Value> {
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
    public String toString() {
        return name;
    }
}
