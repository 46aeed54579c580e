package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import org.library.*;

/** Updates each row in a nested call, and skips the tenth of them that fail. */
public class Batch {
    record Row(int version, List<String> cells) {}

    private final Map<Integer, Row> rows = new ConcurrentHashMap<>();

    @Checkpointed
    void updateAll() {
        for (int id = 0; id < rows.size(); id++) {
            try {
                update(id);
            } catch (Declined skipped) {
                // The other rows are still updated.
            }
        }
    }

    @Checkpointed
    void update(int id) {
        Row row = rows.get(id);
        rows.put(id, new Row(row.version() + 1, row.cells()));
        if (id % 10 == 0) throw new Declined();
    }

    public static IntConsumer workload(int size) {
        Batch batch = new Batch();
        for (int id = 0; id < size; id++) batch.rows.put(id, new Row(0, Arrays.asList("a", "b")));
        return step -> batch.updateAll();
    }
}
