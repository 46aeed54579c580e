package dev.reknit.runtime.input;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.Reader;
import java.io.Writer;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.Buffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Spliterator;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the types that an attempt consumes, because reading or writing advances their position. Used by both the
 * weaver and the runtime.
 */
public final class ReadOnce {
    /** The types of which some objects can be rewound, if their position was recorded before the first attempt. */
    private static final List<Class<?>> REWINDABLE =
            List.of(InputStream.class, Reader.class, ReadableByteChannel.class, Buffer.class, RandomAccessFile.class);

    private ReadOnce() {}

    /** Holds the full list, so that a call that succeeds does not load its classes. */
    private static final class All {
        static final List<Class<?>> TYPES = new ArrayList<>(REWINDABLE);

        static {
            TYPES.addAll(List.of(Iterator.class, Enumeration.class, Spliterator.class, BaseStream.class));
            TYPES.addAll(List.of(OutputStream.class, Writer.class, WritableByteChannel.class));
            TYPES.addAll(List.of(DataInput.class, DataOutput.class));
        }
    }

    /** Returns whether the position of a parameter must be recorded before the first attempt. */
    static boolean isRewindable(Class<?> type) {
        return isAny(type, REWINDABLE);
    }

    /** Returns whether the position of any parameter must be recorded before the first attempt. */
    public static boolean isAnyRewindable(Class<?>[] types, boolean countsBuffers) {
        for (Class<?> each : types) {
            if (isRewindable(each) && (countsBuffers || !Buffer.class.isAssignableFrom(each))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether an attempt consumes an object; false for null. */
    public static boolean isReadOnce(@Nullable Object value) {
        return value != null && isAny(value.getClass(), All.TYPES);
    }

    /** Returns whether a method declares a parameter that an attempt consumes. */
    public static boolean isAmongParameters(Method method) {
        for (Parameter each : method.getParameters()) {
            if (isConsumed(each)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether an attempt consumes a parameter, or the elements of an array, collection, map or optional, as
     * its declared type shows.
     */
    static boolean isConsumed(Parameter parameter) {
        try {
            return isOrHolds(parameter.getType()) || isOrHolds(parameter.getParameterizedType());
        } catch (TypeNotPresentException absent) {
            return false; // No element can be of an absent type.
        }
    }

    private static boolean isOrHolds(Type type) {
        if (type instanceof Class<?> plain) {
            return plain.isArray() ? isOrHolds(plain.getComponentType()) : isAny(plain, All.TYPES);
        }
        if (type instanceof GenericArrayType array) {
            return isOrHolds(array.getGenericComponentType());
        }
        if (type instanceof WildcardType wildcard) {
            return isOrHolds(wildcard.getUpperBounds()[0]);
        }
        if (!(type instanceof ParameterizedType generic && generic.getRawType() instanceof Class<?> raw)) {
            return false;
        }
        if (isAny(raw, List.of(Iterable.class, Map.class, Optional.class))) {
            for (Type each : generic.getActualTypeArguments()) {
                if (isOrHolds(each)) {
                    return true;
                }
            }
        }
        return isAny(raw, All.TYPES);
    }

    private static boolean isAny(Class<?> type, List<Class<?>> supertypes) {
        for (Class<?> each : supertypes) {
            if (each.isAssignableFrom(type)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the names of the types that an attempt consumes, for callers that do not load classes. */
    public static List<String> names() {
        return All.TYPES.stream().map(Class::getName).toList();
    }

    /** Returns the names of the types whose position is recorded before the first attempt. */
    public static List<String> rewindableNames() {
        return REWINDABLE.stream().map(Class::getName).toList();
    }
}
