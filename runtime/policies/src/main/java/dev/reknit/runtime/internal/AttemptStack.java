package dev.reknit.runtime.internal;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The stack of attempts that a thread is currently executing, for calls that expose their attempts. Entering a first
 * attempt allocates nothing.
 */
public final class AttemptStack {
    /** The first attempt of any call. */
    public static final Entry FIRST = new Entry(1, null);

    private static final ThreadLocal<AttemptStack> OF_THREAD = Unloading.threadLocal(AttemptStack::new);

    /**
     * Whether any stack was ever created. Lets applications that never expose an attempt skip the thread-local lookup.
     */
    private static volatile boolean used;

    private @Nullable Entry[] entries = new Entry[4];
    private int size;

    /** An attempt: its number, from 1, and the exception of the attempt before. */
    public record Entry(int number, @Nullable Throwable lastFailure) {}

    private AttemptStack() {
        used = true;
    }

    /** Returns the innermost attempt of this thread; null if it is within none. */
    public static @Nullable Entry current() {
        AttemptStack stack = used ? OF_THREAD.get() : null;
        return stack == null || stack.size == 0 ? null : stack.entries[stack.size - 1];
    }

    /** Enters an attempt on this thread. */
    public static void push(Entry attempt) {
        AttemptStack stack = OF_THREAD.get();
        if (stack.size == stack.entries.length) {
            stack.entries = Arrays.copyOf(stack.entries, 2 * stack.size);
        }
        stack.entries[stack.size++] = attempt;
    }

    /** Leaves the innermost attempt of this thread. */
    public static void pop() {
        AttemptStack stack = OF_THREAD.get();
        stack.entries[--stack.size] = null;
    }
}
