package dev.reknit.jdbc.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.jdbc.Wallet;
import dev.reknit.runtime.durable.Outbox;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** A durable object without a key, with a map and an outbox. */
@Checkpointed
public class Catalogue implements Wallet.Sender, BiConsumer<Integer, Integer>, Supplier<Map<Integer, String>> {
    private final Map<Integer, String> items = new HashMap<>();
    private final Outbox<String> outbox;

    public Catalogue(Outbox.Handler<String> handler) {
        outbox = new Outbox<>(handler);
    }

    /** Adds the items of a range, and removes the item before it. */
    @Override
    @Journaled
    public void accept(Integer from, Integer to) {
        items.remove(from - 1);
        for (int i = from; i < to; i++) {
            items.put(i, "the description of item number " + i);
        }
    }

    @Override
    public Map<Integer, String> get() {
        return new HashMap<>(items);
    }

    @Override
    @Journaled
    public void send(String message) {
        outbox.add(message);
    }

    @Override
    public int pending() {
        return outbox.size();
    }

    @Override
    public List<String> deadLetters() {
        return List.of();
    }
}
