package org.shelves;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;

/** A serializable library class with a transient field that only its constructor sets. */
public class Observed implements Serializable {
    private final transient List<Runnable> listeners = new ArrayList<>();
    private int count;

    public int next() {
        listeners.forEach(Runnable::run);
        return ++count;
    }
}
