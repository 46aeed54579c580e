package dev.reknit.runtime.input;

import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SeekableByteChannel;
import java.util.Iterator;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of a call that can be read only once. An attempt that consumes one and fails leaves nothing for the
 * next, which would upload an empty file and report success. So each argument is rewound, by position or by mark; if
 * that is impossible, no further attempt is made.
 *
 * <p>Reads can be detected if the method declares the general type ({@link InputStream}, {@link Reader},
 * {@link Iterator}, {@link ReadableByteChannel}), since a wrapper can then replace the argument. Used by one thread at
 * a time.
 */
public final class Inputs {
    private final @Nullable Object[] given;
    private final @Nullable Input[] inputs;
    private boolean replaced;
    private boolean abandoned;

    private Inputs(@Nullable Object[] arguments) {
        this.given = arguments.clone();
        this.inputs = new Input[arguments.length];
    }

    /**
     * Prepares the arguments of a call before its first attempt.
     *
     * @param declared the types of the parameters
     * @param replaceable whether attempts may receive wrappers instead of the caller's arguments
     */
    public static Inputs of(Class<?>[] declared, @Nullable Object[] arguments, boolean replaceable) {
        Inputs all = new Inputs(arguments);
        for (int i = 0; i < arguments.length; i++) {
            Object argument = arguments[i];
            if (argument != null && !declared[i].isPrimitive() && ReadOnce.isReadOnce(declared[i])) {
                Input input = input(argument, replaceable ? declared[i] : argument.getClass());
                all.inputs[i] = input;
                all.given[i] = input.given();
                all.replaced |= input.given() != argument;
            }
        }
        return all;
    }

    private static Input input(Object argument, Class<?> declared) {
        Input exact = positioned(argument);
        if (exact != null) {
            return exact;
        }
        if (argument instanceof BaseStream<?, ?> stream) {
            return new StreamInput(stream);
        }
        if (argument instanceof InputStream stream && declared == InputStream.class) {
            return new WatchedStream(stream).position;
        }
        if (argument instanceof Reader reader && declared == Reader.class) {
            return new WatchedReader(reader).position;
        }
        if (argument instanceof Iterator<?> iterator && declared == Iterator.class) {
            return new WatchedIterator<>(iterator);
        }
        if (argument instanceof ReadableByteChannel channel && declared == ReadableByteChannel.class) {
            return new WatchedChannel(channel);
        }
        return argument instanceof InputStream stream && stream.markSupported()
                ? new MarkedInput(stream, marked(stream))
                : new UnknownInput(argument);
    }

    /** Marks a stream, and returns the number of bytes available at the mark. */
    private static int marked(InputStream stream) {
        stream.mark(Position.MAX_KEPT);
        try {
            return stream.available();
        } catch (IOException closed) {
            return 0;
        }
    }

    /** Returns an input that rewinds by position, or null if the argument does not expose one. */
    private static @Nullable Input positioned(Object argument) {
        try {
            if (argument instanceof SeekableByteChannel channel) {
                return new SeekableInput(channel, channel, channel.position());
            }
            if (argument.getClass() == FileInputStream.class) {
                SeekableByteChannel channel = ((FileInputStream) argument).getChannel();
                return new SeekableInput(argument, channel, channel.position());
            }
        } catch (IOException pipe) {
            return null;
        }
        return argument.getClass() == ByteArrayInputStream.class
                ? new ArrayInput((ByteArrayInputStream) argument, ((ByteArrayInputStream) argument).available())
                : null;
    }

    /** Returns the arguments to pass to attempts. */
    public @Nullable Object[] given() {
        return given;
    }

    /** Returns whether any argument was replaced by a wrapper. */
    public boolean isReplaced() {
        return replaced;
    }

    /** Notes that an abandoned attempt is still running, and may consume the inputs. */
    public void leave() {
        abandoned = true;
    }

    /**
     * Rewinds all inputs for the next attempt.
     *
     * @return null on success; otherwise the reason
     */
    public @Nullable String rewind() {
        for (int i = 0; i < inputs.length; i++) {
            Input input = inputs[i];
            if (input != null && (abandoned || !input.rewind())) {
                return "argument " + (i + 1) + " can be read once only, and "
                        + (input instanceof UnknownInput || abandoned ? "may have been read" : "was read");
            }
        }
        return null;
    }

    /** A channel, or a stream over one, whose position can be set. */
    private record SeekableInput(Object given, SeekableByteChannel channel, long position) implements Input {
        @Override
        public boolean rewind() {
            try {
                channel.position(position);
                return true;
            } catch (IOException closed) {
                return false;
            }
        }
    }

    /** An in-memory byte stream. Rewinding takes into account that the attempt may have set its own mark. */
    private record ArrayInput(ByteArrayInputStream given, int left) implements Input {
        @Override
        public boolean rewind() {
            given.reset();
            int tooMany = given.available() - left;
            return tooMany >= 0 && given.skip(tooMany) == tooMany;
        }
    }

    /**
     * A stream that cannot be wrapped. If an attempt has set its own mark, fewer bytes are available after the reset.
     */
    private record MarkedInput(InputStream given, int available) implements Input {
        @Override
        public boolean rewind() {
            try {
                given.reset();
                return available > 0 && given.available() >= available;
            } catch (IOException tooFar) {
                return false;
            }
        }
    }

    /**
     * A {@code java.util.stream} stream. A stream that has been used rejects new close handlers, which is how its use
     * is detected.
     */
    private record StreamInput(BaseStream<?, ?> given) implements Input {
        @Override
        public boolean rewind() {
            try {
                return given.onClose(() -> {}) != null;
            } catch (IllegalStateException used) {
                return false;
            }
        }
    }

    /** An input whose reads cannot be detected. */
    private record UnknownInput(Object given) implements Input {
        @Override
        public boolean rewind() {
            return false;
        }
    }
}
