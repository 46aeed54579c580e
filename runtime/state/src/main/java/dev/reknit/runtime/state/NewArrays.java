package dev.reknit.runtime.state;

import static dev.reknit.runtime.state.IdentitySets.emptied;
import static dev.reknit.runtime.state.IdentitySets.newSet;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Recognizes the arrays that the innermost scope has created. A rollback leaves them alone, since something other than
 * the state may keep them, such as a static table. An array has no field for its {@linkplain NewObjects birth}, so this
 * class remembers a bounded number of them. A forgotten one is logged like any other.
 */
final class NewArrays {
    private static final int MAX_ARRAYS = 1 << 12;
    private static final long MAX_ELEMENTS = 1 << 20;

    /** This many of the newest arrays are kept at any size, and found without hashing. */
    private static final int NEWEST = 8;

    private static final int MAX_REUSED = 128;

    private final UndoLog log;

    /** The arrays that were created while the log's stamp was {@code createdIn}, the oldest first. */
    private final List<Object> created = new ArrayList<>();

    private long createdIn;
    private long elements;

    /** The first arrays of {@code created}. It is filled only when a write does not go to one of the newest. */
    private Set<Object> index = newSet();

    NewArrays(UndoLog log) {
        this.log = log;
    }

    /** Remembers an array, and the arrays that were created with it as its further dimensions. */
    void add(Object array, int dimensions) {
        if (createdIn != log.epoch()) {
            clear();
            createdIn = log.epoch();
        } else if (created.size() > NEWEST && (created.size() > MAX_ARRAYS || elements > MAX_ELEMENTS)) {
            created.subList(0, created.size() - NEWEST + 1).clear();
            index = emptied(index, MAX_REUSED);
            elements = 0;
            created.forEach(each -> elements += Array.getLength(each));
        }
        addAll(array, dimensions);
    }

    private void addAll(Object array, int dimensions) {
        if (dimensions > 1) {
            for (Object each : (Object[]) array) {
                addAll(each, dimensions - 1);
            }
        }
        created.add(array);
        elements += Array.getLength(array);
    }

    boolean contains(Object array) {
        if (createdIn != log.epoch()) {
            return false;
        }
        int older = Math.max(0, created.size() - NEWEST);
        for (int i = created.size() - 1; i >= older; i--) {
            if (created.get(i) == array) {
                return true;
            }
        }
        for (int i = index.size(); i < older; i++) {
            index.add(created.get(i));
        }
        return older > 0 && index.contains(array);
    }

    void clear() {
        if (createdIn != 0) {
            createdIn = 0;
            elements = 0;
            created.clear();
            index = emptied(index, MAX_REUSED);
        }
    }
}
