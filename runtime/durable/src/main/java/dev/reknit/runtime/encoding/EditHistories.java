package dev.reknit.runtime.encoding;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The {@link EditHistory} of each large collection of one graph. Refers to no live object. Guarded by its lock. */
final class EditHistories {
    final Map<Long, EditHistory> byNumber = new HashMap<>();
    final Scan scan;

    /** The revisions in the checkpoint file that was encoded last, until that is known to be durable. */
    List<Revision> ofFile = List.of();

    private long encodings;

    /** A collection as one checkpoint has it. */
    record Revision(EditHistory history, long editCount) {
        void committed(boolean forFiles) {
            history.committed(editCount, forFiles);
        }
    }

    EditHistories(ClassTable classes) {
        List<StoredClass> known = new ArrayList<>();
        scan = new Scan(number -> {
            while (known.size() <= number - ClassTable.FIRST) {
                known.add(new StoredClass(classes.descriptor(ClassTable.FIRST + known.size())));
            }
            return known.get(number - ClassTable.FIRST);
        });
    }

    long nextEncoding() {
        return ++encodings;
    }

    void forget(long number) {
        if (!byNumber.isEmpty()) {
            byNumber.remove(number);
        }
    }

    /** As {@link ObjectTable#fileWritten}. */
    void fileWritten(boolean logBuildsOnIt) {
        for (Revision each : ofFile) {
            each.committed(true);
            if (logBuildsOnIt) {
                each.committed(false);
            }
        }
        ofFile = List.of();
    }
}
