package dev.reknit.runtime.repeat;

import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the non-idempotent calls that have started within one attempt of a call, and that may have been executed.
 *
 * <p>Marks form a tree that mirrors the nesting of the calls. When a non-idempotent call starts, it increments all
 * marks above it, and it decrements them if it turns out not to have been executed. An enclosing call therefore knows
 * about the nested call even if the enclosing call times out first, or sees a different exception. The attempts of one
 * call also share a total. If the total exceeds an attempt's own count, a competing attempt has started a
 * non-idempotent call. The competitor is either a hedge, or an abandoned attempt that kept running after its retry
 * began.
 *
 * <p>Until a mark is {@linkplain #share shared}, it is confined to the thread whose {@link MarkStack} contains it, and
 * that thread reuses it. Once shared, it is guarded by the monitor of the mark of its call's first attempt.
 */
public sealed class AttemptMark {
    private static volatile boolean used;

    /** The number of rollback conflicts in this process. An int, which keeps the marks of each retry small. */
    private static volatile int conflicts;

    /** The mark of the call's first attempt, which holds the fields that apply to the whole call. */
    private final AttemptMark first;

    /** The mark of the enclosing attempt; null for a root. */
    private @Nullable AttemptMark parent;

    private boolean shared;

    /** The non-idempotent calls within this attempt. */
    private long count;

    // ---- the fields of the whole call, which are used only in the first mark

    /** The sum of the counts of all attempts. */
    private long total;

    /** The name of the non-idempotent call that was counted last. */
    private String latest = "";

    /** Whether the call has had a second attempt. */
    private boolean repeated;

    /** Whether the call makes no further attempt. */
    private boolean ended;

    /** The value of {@link #conflicts} when the call began. */
    private int conflictsBefore;

    /** Whether a rollback within any attempt has kept changes. */
    private boolean hasConflict;

    /** Restores the thread's previous mark. */
    public interface Binding extends AutoCloseable {
        /** Changes nothing. */
        Binding NONE = new Binding() {
            @Override
            public void close() {}
        };

        @Override
        void close();
    }

    /** Creates the mark of a first attempt, which is not shared and has no parent until it is {@link #reset}. */
    AttemptMark() {
        first = this;
    }

    /** Creates the mark of a later attempt. */
    private AttemptMark(AttemptMark first) {
        this.first = first;
        this.parent = first.parent;
        this.shared = true;
    }

    /**
     * Returns whether any method in this process sets marks. Until one does, successful calls do not maintain marks.
     */
    public static boolean isUsed() {
        return used;
    }

    /** Enables marks for all calls that begin from now on. */
    public static void use() {
        used = true;
    }

    /** Returns the mark of the attempt that this thread is in, for use by other threads. */
    public static AttemptMark current() {
        return MarkStack.ofThread().top().share();
    }

    /**
     * Reports each call within the binding that is declared non-idempotent, before each of its attempts. The observer
     * may reject the attempt by throwing. It hides the observers around it, and the caller must keep it reachable.
     */
    public static Binding observe(Consumer<Method> observer) {
        return new Observed(observer).reset(current()).share().bind();
    }

    /** Returns the innermost observer of this thread; null if there is none. */
    public static @Nullable Consumer<Method> currentObserver() {
        return MarkStack.ofThread().top().observer();
    }

    /** A class of its own, so that the marks of each retry stay small. */
    private static final class Observed extends AttemptMark {
        /** Weak, because the spare marks of a thread keep their parents. */
        private final WeakReference<Consumer<Method>> reference;

        Observed(Consumer<Method> observer) {
            reference = new WeakReference<>(observer);
        }

        @Override
        @Nullable
        Consumer<Method> ownObserver() {
            return reference.get();
        }
    }

    @Nullable
    Consumer<Method> ownObserver() {
        return null;
    }

    /** Returns the innermost observer around this mark; null if there is none. */
    @Nullable
    Consumer<Method> observer() {
        for (AttemptMark each = this; each != null; each = each.parent) {
            Consumer<Method> observer = each.ownObserver();
            if (observer != null) {
                return observer;
            }
        }
        return null;
    }

    /** Makes this the mark of the current thread until the result is closed, on the same thread. */
    public Binding bind() {
        return MarkStack.ofThread().bind(this);
    }

    /** Prepares an unshared mark for another call. */
    AttemptMark reset(AttemptMark enclosing) {
        parent = enclosing;
        count = 0;
        total = 0;
        conflictsBefore = conflicts;
        return this;
    }

    public boolean isRoot() {
        return parent == null;
    }

    boolean isShared() {
        return shared;
    }

    /**
     * Makes this mark and its ancestors shared, so that other threads may use them. Ancestors whose calls have finished
     * are unlinked, so that a loop of callbacks does not build an endless chain.
     */
    AttemptMark share() {
        for (AttemptMark each = this; each != null && !each.shared; each = each.parent) {
            each.shared = true;
            while (each.parent != null && each.parent.isObsolete()) {
                each.parent = each.parent.parent;
            }
        }
        return this;
    }

    /**
     * Returns whether this mark's call has finished and can be skipped in the chain of parents. A root is never
     * skipped, nor is the mark of a repeated call, whose attempts may still compete. Needs no lock, because a stale
     * read only delays the skipping.
     */
    private boolean isObsolete() {
        return first.ended && !first.repeated && parent != null;
    }

    /** Returns the mark for another attempt of the same call. */
    AttemptMark nextAttempt() {
        first.repeated = true;
        return new AttemptMark(first);
    }

    /** Records that the call makes no further attempt. */
    void end() {
        first.ended = true;
    }

    // ---- copies, which give a mark to a call that began before marks were used; see MarkStack.inherit

    /** Returns a new child of this mark that starts with this attempt's count. */
    AttemptMark copyAsChild() {
        AttemptMark copy = new AttemptMark();
        synchronized (first) {
            copyCountTo(copy);
            copy.parent = this;
        }
        return copy;
    }

    /** Returns a new root with this attempt's count, which becomes the parent of this mark. */
    AttemptMark copyAsParent() {
        AttemptMark copy = new AttemptMark();
        synchronized (first) {
            copyCountTo(copy);
            parent = copy;
        }
        return copy;
    }

    private void copyCountTo(AttemptMark copy) {
        copy.count = count;
        copy.total = count;
        copy.latest = first.latest;
        copy.hasConflict = first.hasConflict;
        copy.shared = true;
    }

    // ---- rollback conflicts

    /** Returns the number of rollback conflicts so far. After the first, idempotent calls maintain marks too. */
    public static int conflicts() {
        return conflicts;
    }

    /** Counts a rollback conflict, and returns its number. */
    public static synchronized int countConflict() {
        conflicts = Math.min(conflicts, Integer.MAX_VALUE - 1) + 1;
        return conflicts;
    }

    /** Records a rollback conflict in the call of this mark, which must be shared, and in all enclosing calls. */
    public void addConflict() {
        AttemptMark each = this;
        while (each != null) {
            synchronized (each.first) {
                each.first.hasConflict = true;
                each = each.parent;
            }
        }
    }

    boolean hasConflict() {
        synchronized (first) {
            return first.hasConflict;
        }
    }

    int conflictsBefore() {
        return first.conflictsBefore;
    }

    // ---- counting

    /** Returns the name of a call that has started in any attempt and may have been executed; null for none. */
    @Nullable
    String executed() {
        synchronized (first) {
            return first.total > 0 ? first.latest : null;
        }
    }

    /**
     * Changes the count of this mark and of all its ancestors.
     *
     * @param callName the name of the non-idempotent call
     * @return whether the call of any of these marks has another attempt with a non-zero count
     */
    boolean add(int change, String callName) {
        boolean hasCompetitor = false;
        AttemptMark each = this;
        while (each != null) {
            if (each.shared) {
                synchronized (each.first) {
                    hasCompetitor |= each.addOwn(change, callName);
                    each = each.parent;
                }
            } else {
                hasCompetitor |= each.addOwn(change, callName);
                each = each.parent;
            }
        }
        return hasCompetitor;
    }

    /** Changes the count of this mark alone, and returns whether another attempt of its call has a count. */
    private boolean addOwn(int change, String callName) {
        count += change;
        first.total += change;
        first.latest = change > 0 ? callName : first.latest;
        return first.total > count;
    }
}
