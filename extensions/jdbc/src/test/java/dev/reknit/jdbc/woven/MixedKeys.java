package dev.reknit.jdbc.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Has a set that ends with a mutable key. The others are of another mutable class, or strings if its key says so. */
@Checkpointed
public class MixedKeys implements Runnable, BooleanSupplier, Supplier<List<Integer>> {
    @Key
    private final String key;

    private final Set<Object> codes = new LinkedHashSet<>();
    private Code last = new LastCode();
    private List<Integer> history = new ArrayList<>();

    static class Code {
        int value = 1000;

        @Override
        public boolean equals(Object other) {
            return other instanceof Code code && code.value == value;
        }

        @Override
        public int hashCode() {
            return value;
        }
    }

    static final class LastCode extends Code {}

    public MixedKeys(String key) {
        this.key = key;
    }

    /** Adds the last key again with another hash code. */
    @Override
    @Journaled
    public void run() {
        while (codes.size() < 300) {
            Code code = new Code();
            code.value = codes.size();
            codes.add(key.equals("strings") ? "label " + code.value : code);
        }
        codes.remove(last);
        history.add(last.value++);
        codes.add(last);
    }

    @Override
    @Checkpointed(readOnly = true)
    public boolean getAsBoolean() {
        return codes.contains(last);
    }

    @Override
    public List<Integer> get() {
        return history;
    }
}
