package dev.reknit.runtime.input;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.nio.Buffer;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of a call that an attempt {@linkplain ReadOnce consumes}. An attempt that uses one and fails leaves
 * only the rest for the next, which would upload an empty file and report success. So each such argument is rewound;
 * if that is impossible, no further attempt is made.
 *
 * <p>An argument is never replaced by a wrapper, since the method may examine its class or identity. So its use cannot
 * be observed, and every attempt that has begun counts as having used it. Used by one thread at a time.
 */
public final class Inputs {
    private final Method method;
    private final Parameter[] parameters;
    private final @Nullable Object[] arguments;
    private final @Nullable Position[] positions;
    private volatile boolean abandoned;

    /** Creates the inputs of a call. None can be rewound until its position is recorded or adopted. */
    public Inputs(Method method, @Nullable Object[] arguments) {
        this.method = method;
        this.parameters = method.getParameters();
        this.arguments = arguments;
        this.positions = new Position[parameters.length];
    }

    /** Records the positions of the arguments. Call it before the first attempt. */
    public void recordPositions() {
        for (int i = 0; i < parameters.length; i++) {
            Object argument = arguments[i];
            if (argument != null && ReadOnce.isRewindable(parameters[i].getType())) {
                positions[i] = argument instanceof Buffer buffer
                        ? new Position.InBuffer(buffer, buffer.position(), buffer.limit())
                        : Position.of(argument, offsetOf(argument), sizeOf(argument));
            }
        }
    }

    /** Returns the offset of an argument that is no buffer; -1 if it cannot be rewound. */
    public static long offsetOf(@Nullable Object argument) {
        try {
            return argument == null ? -1 : Position.offsetOf(argument);
        } catch (IOException | RuntimeException closedOrPipe) {
            return -1; // The attempt encounters any real failure itself.
        }
    }

    /** Returns the size that belongs to {@link #offsetOf}; -1 if the argument cannot be rewound. */
    public static long sizeOf(@Nullable Object argument) {
        try {
            return argument == null ? -1 : Position.sizeOf(argument);
        } catch (IOException | RuntimeException closedOrPipe) {
            return -1;
        }
    }

    /**
     * Takes the positions of the buffers and streams from a wrapper that has already made the first attempt.
     *
     * @param kept from the index {@code first} on, a value for each buffer parameter: the position in the upper half,
     *     and the limit in the lower. For each input stream, its offset and its size
     */
    public void adoptPositions(long[] kept, int first) {
        for (int i = 0, next = first; i < parameters.length; i++) {
            if (Buffer.class.isAssignableFrom(parameters[i].getType())) {
                long both = kept[next++];
                if (arguments[i] instanceof Buffer buffer) {
                    positions[i] = new Position.InBuffer(buffer, (int) (both >>> Integer.SIZE), (int) both);
                }
            } else if (ReadOnce.isKeptStream(parameters[i].getType())) {
                Object stream = arguments[i];
                positions[i] = stream == null ? null : Position.of(stream, kept[next], kept[next + 1]);
                next += 2;
            }
        }
    }

    /** Returns whether the call has no argument that an attempt consumes. */
    public boolean isEmpty() {
        for (int i = 0; i < parameters.length; i++) {
            if (isConsumed(i)) {
                return false;
            }
        }
        return true;
    }

    /** Notes that an abandoned attempt is still running, and may use the arguments. */
    public void leave() {
        abandoned = true;
    }

    /**
     * Rewinds all inputs for the next attempt.
     *
     * @param startsOver whether that attempt is known to need the whole of a buffer. Otherwise it may as well continue
     *     at the position, as a loop over {@code hasRemaining} does, so a buffer that has moved rules it out
     * @return null on success; otherwise the reason
     */
    public @Nullable String rewind(boolean startsOver) {
        for (int i = 0; i < parameters.length; i++) {
            if (!startsOver && positions[i] instanceof Position.InBuffer buffer && buffer.hasMoved()) {
                return "argument " + (i + 1) + " is a buffer whose position or limit has changed; declare the method"
                        + " @Idempotent to have it rewound";
            }
            if (isConsumed(i) && (abandoned || !rewind(i))) {
                return "argument " + (i + 1) + " can be used once only, and "
                        + (abandoned ? "an abandoned attempt may still use it" : "cannot be rewound");
            }
        }
        return null;
    }

    private boolean isConsumed(int index) {
        Object argument = arguments[index];
        return argument != null
                && (ReadOnce.isConsumed(parameters[index])
                        || (ReadOnce.isAppendedTo(parameters[index]) && !isRolledBack(argument))
                        || ReadOnce.isOrContainsReadOnce(argument, parameters[index].getParameterizedType()));
    }

    /** Returns whether the rollback of a failed attempt restores the text of an argument. */
    private boolean isRolledBack(Object text) {
        Checkpointed checkpointed = method.getAnnotation(Checkpointed.class);
        Atomic atomic = method.getAnnotation(Atomic.class);
        return (text instanceof StringBuilder || text instanceof StringBuffer)
                && ((checkpointed != null && checkpointed.arguments()) || (atomic != null && atomic.arguments()));
    }

    private boolean rewind(int index) {
        Position position = positions[index];
        try {
            // A java.util.stream stream needs no rewinding while it is unused, and only then accepts a close handler.
            return arguments[index] instanceof BaseStream<?, ?> stream
                    ? stream.onClose(() -> {}) != null
                    : position != null && position.restore();
        } catch (IOException | RuntimeException closedOrUsed) {
            return false;
        }
    }
}
