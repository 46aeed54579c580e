package com.acme.everyday;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.ArrayList;
import java.util.List;

/** Many rows, each with an array that code outside this class writes to. */
@Checkpointed
public class Plot {
    /** A row. */
    static final class Row {
        final int[] cells = new int[3];
    }

    private final List<Row> rows = new ArrayList<>();
    private int saves;

    Plot() {}

    @Journaled
    void grow(int by) {
        for (int i = 0; i < by; i++) {
            rows.add(new Row());
        }
    }

    /** Makes all earlier changes durable. */
    @Journaled
    void save() {
        saves++;
    }

    List<Row> rows() {
        return rows;
    }
}
