package dev.reknit.scenarios.shape;

import module java.base;

import dev.reknit.Checkpointed;
import dev.reknit.Retry;
import dev.reknit.scenarios.Script;

/** Uses the language features and the collections of Java 25 in guarded methods and in state. */
public class Java25 {
    /** A change of the stock. */
    public sealed interface Change {}

    /** Adds goods. */
    public record Delivery(String name, int amount) implements Change {}

    /** Removes the oldest goods. */
    public record Sale(String customer) implements Change {}

    /** A part whose superclass reads its fields during construction. */
    private static final class Counter extends Named {
        private final String unit;
        private int count;

        Counter(String unit, int first) {
            if (first < 0) {
                throw new IllegalArgumentException("negative: " + first);
            }
            this.unit = unit.strip();
            this.count = first;
            super();
        }

        @Override
        String describe() {
            return count + " " + unit;
        }
    }

    private abstract static class Named {
        final String atCreation = describe();

        abstract String describe();
    }

    private final SequencedMap<String, Integer> stock;
    private final List<String> customers = new ArrayList<>();
    private final Counter changes = new Counter(" changes ", 10);

    public Java25() {
        SequencedMap<String, Integer> first = LinkedHashMap.newLinkedHashMap(4);
        first.put("salt", 1);
        stock = first;
        super();
    }

    @Retry(jitter = 0)
    @Checkpointed
    public void apply(Change change, Script script) {
        changes.count++;
        switch (change) {
            case Delivery(String name, int amount) when amount > 0 ->
                stock.putFirst(name, stock.getOrDefault(name, 0) + amount);
            case Delivery _ -> throw new IllegalArgumentException("empty delivery");
            case Sale(var customer) -> {
                stock.reversed().pollFirstEntry();
                customers.reversed().add(customer);
            }
        }
        int _ = script.attempt();
    }

    @Override
    public String toString() {
        return stock + " " + customers + ", from " + changes.atCreation + " to " + changes.describe();
    }
}
