package dev.reknit.runtime.repeat;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The marks of the attempts that one thread is in, the innermost on top. A <i>mark</i> counts the non-idempotent calls
 * that have started within an attempt. The bottom mark stands for all calls that began before marks were {@linkplain
 * AttemptMark#isUsed used}.
 *
 * <p>A first attempt on the fast path {@linkplain #push pushes} a mark. It {@linkplain #pop pops} the mark if it
 * succeeds, and otherwise its {@link CallMarks} {@linkplain #take take} the mark over. Any other attempt already has a
 * mark, which it {@linkplain #bind binds} while it runs on this thread.
 *
 * <p>A mark is <i>shared</i> once anything outside this stack may refer to it. An unshared mark stays in the array
 * after it is popped, as a spare for the next push, so the fast path allocates nothing.
 */
final class MarkStack {
    /**
     * The stack of each thread. It is held weakly, so that a container's threads do not retain the class loader of the
     * runtime.
     */
    private static final ThreadLocal<@Nullable WeakReference<MarkStack>> OF_THREAD = new ThreadLocal<>();

    /** Keeps each stack reachable as long as its thread is. */
    private static final Map<Thread, MarkStack> RETAINED = Collections.synchronizedMap(new WeakHashMap<>());

    /** The marks up to {@link #top}, followed by spares or nulls. */
    private @Nullable AttemptMark[] marks = new AttemptMark[4];

    /** For each pushed mark, the name of its method; null at all other indexes. */
    private @Nullable String[] methods = new String[4];

    /** For each pushed mark, whether its call has incremented the marks below it; meaningless at other indexes. */
    private boolean[] counted = new boolean[4];

    private int top;

    private MarkStack() {
        marks[0] = new AttemptMark();
    }

    static MarkStack ofThread() {
        WeakReference<MarkStack> known = OF_THREAD.get();
        MarkStack stack = known == null ? null : known.get();
        if (stack == null) {
            stack = new MarkStack();
            RETAINED.put(Thread.currentThread(), stack);
            OF_THREAD.set(new WeakReference<>(stack));
        }
        return stack;
    }

    AttemptMark top() {
        return Objects.requireNonNull(marks[top]);
    }

    boolean isEmpty() {
        return top == 0;
    }

    /** Pushes the mark of a first attempt. {@code isCounted} says whether its call has incremented the marks below. */
    void push(String method, boolean isCounted) {
        AttemptMark enclosing = top();
        ensureSpaceForOne();
        AttemptMark spare = marks[top + 1];
        marks[top + 1] = (spare == null ? new AttemptMark() : spare).reset(enclosing);
        methods[top + 1] = method;
        counted[top + 1] = isCounted;
        top++;
    }

    /** Pops the method's mark, and any marks above it that a stack overflow has left behind. */
    void pop(String method) {
        for (int at = top; at > 0; at--) {
            if (method.equals(methods[at])) {
                truncate(at - 1);
                return;
            }
        }
    }

    boolean isOnTop(String method) {
        return method.equals(methods[top]);
    }

    boolean isTopCounted() {
        return counted[top];
    }

    /** Pops and returns the top mark, for a call that continues outside the fast path. */
    AttemptMark take() {
        AttemptMark taken = top().share();
        methods[top] = null;
        marks[top--] = null;
        return taken;
    }

    /**
     * Returns a mark for a running call that began before marks were used, and so has pushed none. Its nested calls
     * were counted in the top mark, and cannot be told apart from others there, so the mark starts with that count.
     */
    AttemptMark inherit() {
        AttemptMark enclosing = top().share();
        if (top > 0) {
            return enclosing.copyAsChild();
        }
        // A nested call that is still pending refers to the bottom mark, and decrements it if it turns out not to have
        // been executed. So the call gets that very mark, and the copy becomes the new bottom.
        marks[0] = enclosing.copyAsParent();
        return enclosing;
    }

    /** Puts a shared mark on top until the result is closed, which also restores the spare that it has displaced. */
    AttemptMark.Binding bind(AttemptMark mark) {
        int before = top;
        ensureSpaceForOne();
        AttemptMark spare = marks[top + 1];
        marks[++top] = mark;
        return new AttemptMark.Binding() {
            @Override
            public void close() {
                truncate(before);
                marks[before + 1] = spare;
            }
        };
    }

    /** Removes the marks above an index. */
    private void truncate(int newTop) {
        for (; top > newTop; top--) {
            AttemptMark mark = top();
            if (mark.isShared()) {
                // A shared mark cannot serve as a spare. If it was pushed, its call ends here, which lets marks that
                // still refer to it skip it. The call of a bound mark is ended by its CallMarks.
                marks[top] = null;
                if (methods[top] != null) {
                    mark.end();
                }
            }
            methods[top] = null;
        }
    }

    private void ensureSpaceForOne() {
        if (top + 1 == marks.length) {
            int length = 2 * marks.length;
            counted = Arrays.copyOf(counted, length);
            methods = Arrays.copyOf(methods, length);
            marks = Arrays.copyOf(marks, length);
        }
    }
}
