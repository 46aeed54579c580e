package dev.reknit.runtime.encoding;

import dev.reknit.runtime.state.Digest;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the woven objects of a small graph that hold something else than last time, though nobody may have told: reflection goes past every barrier. It
 * reads the whole graph, so it gives up for good on one that is large. For whoever has the graph's lock.
 */
public final class Audit {
    private static final int MOST_OBJECTS = 10_000;
    private static final int MOST_BYTES = 1 << 20;

    private final ObjectTable table;

    /** Of each woven object, a hash of its identity and what it held; sorted. Null before the first look. */
    private long @Nullable [] prints;

    private boolean givenUp;

    /** Creates one that has not looked yet. */
    public Audit(ObjectTable table) {
        this.table = table;
    }

    /**
     * Goes through the graph, but not into objects that have a state of their own.
     *
     * @param changed takes those that have a number, and are not as they were at the look before
     */
    public void look(Object root, Consumer<Object> changed) {
        if (!givenUp) {
            prints = walk(root, changed);
            givenUp = prints == null;
        }
    }

    private long @Nullable [] walk(Object root, Consumer<Object> changed) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> ahead = new ArrayDeque<>();
        Consumer<Object> held = each -> {
            if (mayLeadOn(each) && seen.add(each)) {
                ahead.add(each);
            }
        };
        LongStream.Builder now = LongStream.builder();
        long bytes = 0;
        seen.add(root);
        for (Object next = root; next != null; next = ahead.poll()) {
            if (seen.size() > MOST_OBJECTS || elements(next) > MOST_OBJECTS || bytes > MOST_BYTES) {
                return null;
            }
            boolean saved = table.trial().writeByIdentity(next, held);
            bytes += table.trial().length();
            if (saved && next instanceof Saveable && table.isTold(next)) {
                long print = Digest.mix(table.trial().print(), System.identityHashCode(next));
                now.add(print);
                if (prints != null && Arrays.binarySearch(prints, print) < 0 && table.isKnown(next)) {
                    changed.accept(next);
                }
            }
        }
        return bytes > MOST_BYTES ? null : now.build().sorted().toArray();
    }

    private static boolean mayLeadOn(Object object) {
        return object.getClass().isArray()
                ? object instanceof Object[]
                : !(SaveableSerializer.listener(object) instanceof StateOwner);
    }

    /** Without reading them. */
    private static int elements(Object object) {
        if (object instanceof Saveable) {
            return 0;
        } else if (object instanceof Object[] all) {
            return all.length;
        } else if (object instanceof Collection<?> all) {
            return all.size();
        }
        return object instanceof Map<?, ?> all ? all.size() : 0;
    }
}
