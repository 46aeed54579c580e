package dev.reknit.stops;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.durable.Checkpoints;
import java.util.ArrayList;
import java.util.List;

/** A durable object with plain calls, journaled calls, and a call that waits for a dependency. */
@Checkpointed(name = "cart")
class Cart {
    @Key
    private final String key;

    private final List<String> lines = new ArrayList<>();

    Cart(String key) {
        this.key = key;
    }

    static Cart get(String key) {
        return Checkpoints.get(Cart.class, key);
    }

    @Checkpointed
    void note(String line) {
        lines.add(line);
    }

    @Journaled
    void add(String line) {
        lines.add(line);
    }

    @Checkpointed
    void checkout(Runnable payment) {
        lines.add("paid");
        payment.run();
    }

    @Checkpointed(readOnly = true)
    List<String> lines() {
        return List.copyOf(lines);
    }
}
