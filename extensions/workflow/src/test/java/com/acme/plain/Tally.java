package com.acme.plain;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;

/** A class that is not woven, and keeps its contents in a transient field, as the containers of libraries do. */
public final class Tally implements Serializable {
    private static final long serialVersionUID = 1;

    public final transient List<String> marks = new ArrayList<>();

    private void writeObject(ObjectOutputStream out) throws IOException {
        out.defaultWriteObject();
        out.writeObject(marks.toArray());
    }
}
