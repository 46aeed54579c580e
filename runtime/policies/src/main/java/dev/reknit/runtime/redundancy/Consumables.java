package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.input.Inputs;
import dev.reknit.runtime.input.ReadOnce;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import java.lang.reflect.Method;
import java.nio.Buffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The arguments that an attempt consumes: input streams, buffers and outputs. The next instance must receive them in
 * the same state as the first instance did; otherwise it could acknowledge half an upload. Used by one thread at a
 * time.
 */
final class Consumables {
    private final Inputs inputs;
    private final List<Runnable> buffers = new ArrayList<>(0);

    /** The reason why no further attempt can be made; null if no such reason is known. */
    private volatile @Nullable String spent;

    Consumables(Class<?>[] declared, @Nullable Object[] arguments) {
        inputs = Inputs.of(declared, arguments, true);
        for (int i = 0; i < arguments.length; i++) {
            Object argument = arguments[i];
            if (argument instanceof Buffer buffer) {
                int position = buffer.position();
                int limit = buffer.limit();
                buffers.add(() -> buffer.limit(limit).position(position));
            } else if (argument != null && isOutput(declared[i])) {
                inputs.given()[i] = watched(argument, declared[i], "argument " + (i + 1) + " may have been written to");
            }
        }
    }

    /** Returns whether a method has parameters that an attempt consumes. */
    static boolean areOf(Method method) {
        return Arrays.stream(method.getParameterTypes())
                .anyMatch(each -> ReadOnce.isReadOnce(each) || Buffer.class.isAssignableFrom(each) || isOutput(each));
    }

    private static boolean isOutput(Class<?> type) {
        return OutputStream.class.isAssignableFrom(type)
                || Writer.class.isAssignableFrom(type)
                || WritableByteChannel.class.isAssignableFrom(type);
    }

    /**
     * Writes can be detected only for a parameter declared as {@link OutputStream}; any other output counts as written.
     */
    private Object watched(Object output, Class<?> declared, String written) {
        if (declared != OutputStream.class) {
            spent = written;
            return output;
        }
        return new FilterOutputStream((OutputStream) output) {
            @Override
            public void write(int value) throws IOException {
                spent = written;
                out.write(value);
            }

            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                spent = written;
                out.write(bytes, from, length);
            }
        };
    }

    /** Returns the arguments that attempts receive, some of them wrapped. */
    @Nullable
    Object[] given() {
        return inputs.given();
    }

    /** Notes that an abandoned attempt is still running. */
    void leaveToHungAttempt() {
        spent = "an instance that hangs may still use a stream or buffer of the call";
    }

    /** As {@link Inputs#rewind}. */
    @Nullable
    String rewind() {
        if (spent != null) {
            return spent;
        }
        buffers.forEach(Runnable::run);
        return inputs.rewind();
    }
}
