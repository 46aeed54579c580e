package dev.reknit.runtime.repeat;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The marks of the attempts that one thread is in. The bottom mark stands for calls that began before marks were
 * {@linkplain AttemptMark#isUsed used}. Pushing and popping allocate nothing unless a mark was shared.
 */
final class MarkStack {
    /**
     * The stack of each thread. It is held weakly, so that a container's threads do not retain the class loader of the
     * runtime.
     */
    private static final ThreadLocal<@Nullable WeakReference<MarkStack>> OF_THREAD = new ThreadLocal<>();

    /** Keeps each stack reachable as long as its thread is. */
    private static final Map<Thread, MarkStack> RETAINED = Collections.synchronizedMap(new WeakHashMap<>());

    private @Nullable AttemptMark[] marks = new AttemptMark[4];

    /**
     * For each mark, the name of the method whose first attempt it belongs to; null for the bottom mark and for bound
     * marks.
     */
    private @Nullable String[] methods = new String[4];

    /** For each mark, whether its call has already incremented the marks below it. */
    private boolean[] started = new boolean[4];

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

    void push(String method, boolean hasStarted) {
        AttemptMark enclosing = top();
        grow();
        AttemptMark spare = marks[top + 1];
        marks[top + 1] = (spare == null ? new AttemptMark() : spare).reset(enclosing);
        methods[top + 1] = method;
        started[top + 1] = hasStarted;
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

    boolean hasTopStarted() {
        return started[top];
    }

    /** Pops and returns the top mark, for a call that continues outside the fast path. */
    AttemptMark take() {
        AttemptMark taken = top().share();
        methods[top] = null;
        marks[top--] = null;
        return taken;
    }

    /**
     * Returns a mark for a call that began without one. The mark inherits the counts of the top mark, because any call
     * counted there may have been nested in this call.
     */
    AttemptMark inherit() {
        AttemptMark enclosing = top().share();
        if (top > 0) {
            return enclosing.copy(/* asParent= */ false);
        }
        // The call takes over the bottom mark itself, so that it sees the decrement if a pending nested call turns out
        // not to have been executed.
        marks[0] = enclosing.copy(/* asParent= */ true);
        return enclosing;
    }

    AttemptMark.Binding bind(AttemptMark mark) {
        int before = top;
        grow();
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

    private void truncate(int newTop) {
        for (; top > newTop; top--) {
            AttemptMark mark = top();
            if (mark.isShared()) {
                marks[top] = null;
                if (methods[top] != null) {
                    mark.end();
                }
            }
            methods[top] = null;
        }
    }

    private void grow() {
        if (top + 1 == marks.length) {
            int length = 2 * marks.length;
            started = Arrays.copyOf(started, length);
            methods = Arrays.copyOf(methods, length);
            marks = Arrays.copyOf(marks, length);
        }
    }
}
