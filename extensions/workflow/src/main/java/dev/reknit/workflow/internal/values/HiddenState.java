package dev.reknit.workflow.internal.values;

import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.codecs.TypeRules;
import java.io.ByteArrayOutputStream;
import java.io.CharArrayWriter;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.text.DateFormat;
import java.text.Format;
import java.text.MessageFormat;
import java.util.DoubleSummaryStatistics;
import java.util.Enumeration;
import java.util.IntSummaryStatistics;
import java.util.Iterator;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Spliterator;
import java.util.StringJoiner;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.DoubleAccumulator;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/** Detects changes to objects whose state cannot be written back, so that a replay blocks instead of losing them. */
final class HiddenState {
    private static final ClassValue<Boolean> IS_IN_SERIALIZED_FORM = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return !Failures.fields(type, each -> CapturableTypes.isSerializedByCode(each, type))
                    .isEmpty();
        }
    };

    private HiddenState() {}

    /** Returns whether a library's class has contents in transient fields, and serializes them by its own code. */
    static boolean isInSerializedForm(Class<?> type) {
        return IS_IN_SERIALIZED_FORM.get(type);
    }

    /** Returns whether an object of the JDK has a position that cannot be read, so that any step may have moved it. */
    static boolean isCursor(Object object) {
        return object instanceof Iterator<?> || object instanceof Enumeration<?> || object instanceof Spliterator<?>;
    }

    /**
     * Returns whether an object may have state that can neither be read by fields nor restored by a codec. Such are
     * most classes of the JDK, and all subclasses of its streams, digests and the like.
     */
    static boolean isOpaque(Object object) {
        Class<?> type = object.getClass();
        if (!CapturableTypes.isRefused(type) || type.isHidden() || isOfProcess(object)) {
            return false;
        }
        // A class without a rule of its own counts as a value if none of its fields can be assigned.
        return hasOwnRule(type)
                || ClassFields.of(type).stream()
                        .anyMatch(each -> (each.getModifiers() & (Modifier.STATIC | Modifier.FINAL)) == 0);
    }

    private static boolean hasOwnRule(Class<?> refused) {
        return Objects.requireNonNull(TypeRules.find(refused)).reach() != TypeRules.Reach.EXACT;
    }

    /** Returns whether an object has no state that a body could create again. */
    @SuppressWarnings("SystemOut") // The streams are only compared.
    private static boolean isOfProcess(Object object) {
        return object == System.out
                || object == System.err
                || object instanceof Thread
                || object instanceof SecureRandom
                || object instanceof ThreadLocalRandom;
    }

    /** Returns a reader of a text that changes with an opaque object; null if there is no such text. */
    static @Nullable Supplier<String> textOfOpaque(Object object) {
        if (object instanceof Future<?> future) {
            return () -> Boolean.toString(future.isDone());
        } else if (object instanceof CountDownLatch latch) {
            return () -> Long.toString(latch.getCount());
        } else if (object instanceof DateFormat format) { // Its serialized form has the last date that it formatted.
            return () -> format.hashCode() + " " + format.getTimeZone().getID() + " " + format.isLenient();
        } else if (object instanceof MessageFormat format) {
            return format::toPattern;
        }
        boolean isInSerializedForm =
                object instanceof Format || (object instanceof Serializable && !hasOwnRule(object.getClass()));
        return isInSerializedForm ? () -> serializedForm(object) : null;
    }

    /** Returns a reader of a text that changes with an object of the JDK; null if there is no such text. */
    static @Nullable Supplier<String> textOf(Object object) {
        if (object instanceof Checksum checksum) {
            return () -> Long.toString(checksum.getValue());
        } else if (object instanceof IntSummaryStatistics statistics) {
            return () -> Long.toString(statistics.getCount());
        } else if (object instanceof LongSummaryStatistics statistics) {
            return () -> Long.toString(statistics.getCount());
        } else if (object instanceof DoubleSummaryStatistics statistics) {
            return () -> Long.toString(statistics.getCount());
        }
        boolean printsState = object instanceof StringJoiner
                || object instanceof CharArrayWriter
                || object instanceof Matcher
                || object instanceof LongAccumulator
                || object instanceof DoubleAccumulator;
        return printsState ? object::toString : null;
    }

    /** Returns the serialized form of an object, with a hash in place of each part that is not serializable. */
    static String serializedForm(Object object) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new HashingStream(bytes)) {
            out.writeObject(object);
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }

    private static final class HashingStream extends ObjectOutputStream {
        HashingStream(ByteArrayOutputStream to) throws IOException {
            super(to);
            enableReplaceObject(true);
        }

        @Override
        protected Object replaceObject(Object part) {
            return part instanceof Serializable
                    ? part
                    : Long.valueOf(Fingerprint.of(new Object[] {part}).value());
        }
    }
}
