package org.shelves;

import java.io.Serializable;
import java.util.ArrayList;

/** A library class that is deserialized as a collection of the JDK. */
public class Replaced implements Serializable {
    private Object writeReplace() {
        return new ArrayList<>();
    }
}
