package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.durable.checkpoint.Hold;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.encoding.Elements;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.TrackedCollection;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Parts of the state that code outside of calls may have in its hands and that cannot tell when they are changed: arrays, dates, collections that a stream has made, and the like. The next
 * journaled call compares all that were taken out since the one before; later calls only so many, those that were taken out last. Others are found
 * when a checkpoint is written. If no call comes, the {@link Hold} has them compared.
 */
public final class HandedOutParts {
    private static final int MOST = 64;
    private static final int MOST_ELEMENTS = 1 << 16;

    /** In the order in which they were taken out; for whoever has the monitor. */
    private final Set<Part> parts = new LinkedHashSet<>();

    /** When those that are gone are to be looked for. */
    private int purgeAt = MOST;

    private volatile boolean any;
    private boolean toldOfLarge;

    /** What was taken out last, which most likely is taken out next. */
    private volatile @Nullable Part last;

    /** A part, held weakly; equal to others by its identity. */
    private static final class Part extends WeakReference<Object> {
        private final int hash;

        Part(Object part) {
            super(part);
            hash = System.identityHashCode(part);
        }

        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            if (!(other instanceof Part part)) {
                return false;
            }
            Object mine = get();
            return this == part || (mine != null && part.refersTo(mine));
        }
    }

    /** One was taken out. Called by any thread. */
    void add(Object part) {
        Part before = last;
        if (before == null || !before.refersTo(part)) {
            addOther(new Part(part));
        }
    }

    private synchronized void addOther(Part part) {
        boolean unused = parts.remove(part); // It is the last now.
        parts.add(part);
        if (parts.size() > purgeAt) {
            parts.removeIf(each -> each.refersTo(null));
            purgeAt = Math.max(MOST, 2 * parts.size());
        }
        last = part;
        any = true;
    }

    /** Whether it takes too long to compare it before each call. */
    static boolean isLarge(Object part) {
        return !(part instanceof TrackedCollection) && Elements.count(part) > MOST_ELEMENTS;
    }

    /** Warns that one is not compared; once for a class of durable objects. For whoever has the object's lock. */
    void tellOfLarge(Object part, DurableObject owner) {
        if (!toldOfLarge
                && owner.store()
                        .isFirst(List.of(HandedOutParts.class, owner.type().type(), part.getClass()))) {
            owner.store()
                    .report(
                            StoreCode.LARGE_OBJECT_UNTRACKED,
                            owner,
                            part.getClass().getTypeName(),
                            MOST_ELEMENTS);
        }
        toldOfLarge = true;
    }

    /** Whether none is in anybody's hands. */
    boolean isEmpty() {
        return !any;
    }

    /** Those that somebody still refers to. */
    synchronized List<Object> all() {
        List<Object> there = new ArrayList<>();
        parts.removeIf(each -> {
            Object part = each.get();
            return part == null || !there.add(part);
        });
        return there;
    }

    /** The same; of many, the first are forgotten. */
    synchronized List<Object> take() {
        List<Object> there = all();
        Iterator<Part> first = parts.iterator();
        for (int i = parts.size(); i > MOST; i--) {
            Part unused = first.next();
            first.remove();
        }
        last = null;
        any = !parts.isEmpty();
        return there;
    }

    /** Forgets some. */
    synchronized void removeIf(Predicate<Object> which) {
        parts.removeIf(each -> {
            Object part = each.get();
            return part == null || which.test(part);
        });
        last = null;
        any = !parts.isEmpty();
    }

    /** Gives each of some, and what they hold of the same kind. */
    public static void forEach(List<Object> parts, ObjectTable table, Consumer<Object> to) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> ahead = new ArrayDeque<>(parts);
        for (Object next = ahead.poll(); next != null; next = ahead.poll()) {
            if (seen.add(next)) {
                to.accept(next);
                table.forEachCompared(next, ahead::add);
            }
        }
    }
}
