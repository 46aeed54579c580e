package dev.reknit.jdbc.woven;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.shared.Registry;
import java.util.HashMap;
import java.util.Map;

@Checkpointed(recoverFinals = true)
public class StoredRegistry implements Registry {
    @Key
    private final String name;

    private final Map<Integer, Item> items = new HashMap<>();

    static final class Label {
        final int number;

        Label(int number) {
            this.number = number;
        }
    }

    static final class Item implements Entity {
        private final Label label;
        private Object other;

        Item(int id) {
            label = new Label(id);
        }

        @Override
        public void refer(Object other) {
            this.other = other;
        }

        @Override
        public String toString() {
            return label.number + (other == null ? "" : " with a reference");
        }
    }

    public StoredRegistry(String name) {
        this.name = name;
    }

    @Override
    @Journaled
    public void fill(int count) {
        for (int id = 0; id < count; id++) {
            items.put(id, new Item(id));
        }
    }

    @Override
    @Checkpointed(readOnly = true)
    public Entity find(int id) {
        return items.get(id);
    }

    @Override
    @Journaled
    public Entity take(int id) {
        return items.remove(id);
    }

    @Override
    @Journaled
    public void put(int id, Entity entity) {
        items.put(id, (Item) entity);
    }

    @Override
    @Journaled
    public void refer(int id, Object other) {
        items.get(id).refer(other);
    }

    @Override
    @Checkpointed(readOnly = true)
    public Object constant(int id) {
        return items.get(id).label;
    }

    @Override
    @Atomic
    public void atomically(Runnable task) {
        task.run();
    }

    @Override
    public String toString() {
        return name;
    }
}
