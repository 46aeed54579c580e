package dev.reknit.runtime.state;

import static dev.reknit.runtime.state.IdentitySets.emptied;
import static dev.reknit.runtime.state.IdentitySets.newSet;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Recognizes the arrays that the running calls have created. The innermost scope need not log its writes to its own. An
 * array has no field for its {@linkplain NewObjects creation}, so this class remembers a bounded number of them. A
 * forgotten one is logged, and restored only if it is state.
 */
final class NewArrays {
    private static final int MAX_ARRAYS = 1 << 12;
    private static final long MAX_ELEMENTS = 1 << 20;

    /** This many of the newest arrays are kept at any size, and found without hashing. */
    private static final int NEWEST = 8;

    private static final int MAX_REUSED = 128;

    private final UndoLog log;

    /** The arrays, the oldest first. */
    private final List<Object> created = new ArrayList<>();

    /** For each array, the epoch of the scope that has created it. */
    private long[] creations = new long[NEWEST];

    /** The index of the first array that was created while the log's stamp was {@code createdIn}. */
    private int first;

    private long createdIn;
    private long elements;

    /** The arrays from {@code first} on. It is filled only when a write does not go to one of the newest. */
    private Set<Object> index = newSet();

    NewArrays(UndoLog log) {
        this.log = log;
    }

    /** Remembers an array, and the arrays that were created with it as its further dimensions. */
    void add(Object array, int dimensions) {
        if (createdIn != log.epoch()) {
            createdIn = log.epoch();
            first = created.size();
            index = emptied(index, MAX_REUSED);
        }
        if (created.size() > NEWEST && (created.size() > MAX_ARRAYS || elements > MAX_ELEMENTS)) {
            int forgotten = created.size() - NEWEST + 1;
            created.subList(0, forgotten).clear();
            System.arraycopy(creations, forgotten, creations, 0, created.size());
            first = Math.max(0, first - forgotten);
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
        if (created.size() == creations.length) {
            creations = Arrays.copyOf(creations, 2 * creations.length);
        }
        creations[created.size()] = log.scopeEpoch();
        created.add(array);
        elements += Array.getLength(array);
    }

    /** Enumerates the arrays, each with whether it is older than the innermost scope. */
    void forEach(BiConsumer<Object, Boolean> to) {
        for (int i = 0; i < created.size(); i++) {
            to.accept(created.get(i), creations[i] < log.scopeEpoch());
        }
    }

    /** Returns whether the innermost scope has created an array, since its last nested call. */
    boolean contains(Object array) {
        if (createdIn != log.epoch()) {
            return false;
        }
        int older = Math.max(first, created.size() - NEWEST);
        for (int i = created.size() - 1; i >= older; i--) {
            if (created.get(i) == array) {
                return true;
            }
        }
        for (int i = first + index.size(); i < older; i++) {
            index.add(created.get(i));
        }
        return older > first && index.contains(array);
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
