package dev.reknit.runtime.durable;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A durable object with a map of any kind and arbitrary keys. */
@Checkpointed(name = "shelf", keep = 1, recoverFinals = true)
public class Shelf implements Cloneable {
    @Key
    private final String name;

    private final Map<Object, @Nullable Object> things;

    public Shelf(String name) {
        this(name, new HashMap<>());
    }

    public Shelf(String name, Map<Object, @Nullable Object> things) {
        this.name = name;
        this.things = things;
    }

    @Journaled
    public void put(Object key, @Nullable Object value) {
        things.put(key, value);
    }

    /** Names the class of the values, so that the weaver treats it as state. */
    @Journaled
    public void putBox(Object key, Box box) {
        things.put(key, box);
    }

    @Journaled
    @Nullable
    public Object remove(Object key) {
        return things.remove(key);
    }

    /** Removes a value under any key. */
    @Journaled
    void drop(Object thing) {
        boolean unused = things.values().remove(thing);
    }

    /** A checkpointed method that runs a task. */
    public void within(Runnable body) {
        body.run();
    }

    public Map<Object, @Nullable Object> things() {
        return things;
    }

    /** Returns a copy, as a class with its own {@code clone()} would. */
    public Shelf copy() {
        try {
            return (Shelf) clone();
        } catch (CloneNotSupportedException impossible) {
            throw new AssertionError(impossible);
        }
    }

    @Override
    public String toString() {
        return name + " " + things;
    }
}
