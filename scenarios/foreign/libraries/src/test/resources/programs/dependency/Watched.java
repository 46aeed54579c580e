package org.shelves;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;

/** Counts how often the main thread serializes it. */
public class Watched implements Serializable {
    public static int writes;

    private int value;

    private void writeObject(ObjectOutputStream out) throws IOException {
        writes += Thread.currentThread().getName().equals("main") ? 1 : 0;
        out.defaultWriteObject();
    }
}
