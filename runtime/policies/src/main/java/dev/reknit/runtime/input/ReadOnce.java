package dev.reknit.runtime.input;

import dev.reknit.runtime.client.HttpTypes;
import dev.reknit.runtime.client.RequestBodies;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.internal.Holders;
import dev.reknit.runtime.internal.ObjectWalk;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.Reader;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.Buffer;
import java.nio.channels.ReadableByteChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the types that an attempt consumes, because reading or writing advances their position. Used by both the
 * weaver and the runtime.
 */
public final class ReadOnce {
    /** Ends the examination of a recursive record, whose objects are then searched. */
    private static final int MAX_PLAIN_DEPTH = 4;

    /** The types of which some objects can be rewound, if their position was recorded before the first attempt. */
    private static final List<Class<?>> REWINDABLE =
            List.of(InputStream.class, ReadableByteChannel.class, Buffer.class, RandomAccessFile.class);

    private ReadOnce() {}

    /** Determines whether a class is consumed. The types are given by name, since some are of optional modules. */
    private static final class All extends ClassValue<Boolean> {
        static final All TYPES = new All();

        static final List<String> NAMES = List.of(
                "java.io.InputStream",
                "java.io.Reader",
                "java.nio.channels.ReadableByteChannel",
                "java.nio.Buffer",
                "java.io.RandomAccessFile",
                "java.util.Iterator",
                "java.util.Enumeration",
                "java.util.Spliterator",
                "java.util.stream.BaseStream",
                "java.io.OutputStream",
                "java.io.Writer",
                "java.nio.channels.WritableByteChannel",
                "java.io.DataInput",
                "java.io.DataOutput",
                "java.sql.ResultSet",
                "javax.xml.stream.XMLStreamReader",
                "javax.xml.stream.XMLStreamWriter",
                "javax.xml.stream.XMLEventWriter",
                "com.fasterxml.jackson.core.JsonParser",
                "com.fasterxml.jackson.core.JsonGenerator",
                "tools.jackson.core.JsonParser",
                "tools.jackson.core.JsonGenerator",
                "io.netty.buffer.ByteBuf",
                "io.netty.buffer.ByteBufHolder",
                "java.util.concurrent.Flow$Publisher",
                "org.reactivestreams.Publisher",
                "io.reactivex.rxjava3.core.ObservableSource",
                "io.vertx.core.streams.ReadStream",
                "kotlinx.coroutines.flow.Flow",
                "kotlinx.coroutines.channels.ReceiveChannel",
                "okio.Source",
                "okio.Sink",
                "org.springframework.core.io.InputStreamResource",
                "org.springframework.core.io.buffer.DataBuffer");

        /** The publishers that are not consumed. Nothing shows whether any other one is hot. */
        static final List<String> REPEATABLE =
                List.of("reactor.core.publisher.Mono", "java.net.http.HttpRequest$BodyPublisher");

        @Override
        protected Boolean computeValue(Class<?> type) {
            return isNamed(type, NAMES) && !isNamed(type, REPEATABLE);
        }

        private static boolean isNamed(Class<?> type, List<String> names) {
            boolean found = names.contains(type.getName())
                    || (type.getSuperclass() != null && isNamed(type.getSuperclass(), names));
            for (Class<?> each : type.getInterfaces()) {
                found = found || isNamed(each, names);
            }
            return found;
        }
    }

    /**
     * The fields of a class that may lead to an input: the components of a record that are no primitives or strings,
     * and otherwise those that are declared as an input stream, a reader or a channel. Any other field may lead to a
     * connection or a service.
     */
    private static final class Fields extends ClassValue<List<Field>> {
        static final Fields OF = new Fields();

        private static final List<Class<?>> INPUTS =
                List.of(InputStream.class, Reader.class, ReadableByteChannel.class);

        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> found = new ArrayList<>(type.getSuperclass() == null ? List.of() : get(type.getSuperclass()));
            try {
                for (Field each : ClassFields.declaredBy(type)) {
                    if (!Modifier.isStatic(each.getModifiers())
                            && (type.isRecord()
                                    ? !each.getType().isPrimitive() && each.getType() != String.class
                                    : isAny(each.getType(), INPUTS))
                            && each.trySetAccessible()) {
                        found.add(each);
                    }
                }
            } catch (LinkageError absentLibrary) {
                // The fields of the class cannot be listed.
            }
            return found;
        }

        void forEach(Object owner, Consumer<@Nullable Object> action) {
            try {
                for (Field each : get(owner.getClass())) {
                    action.accept(each.get(owner));
                }
            } catch (IllegalAccessException impossible) {
                throw new AssertionError(impossible);
            }
        }
    }

    /** Returns whether the position of a parameter must be recorded before the first attempt. */
    static boolean isRewindable(Class<?> type) {
        return isAny(type, REWINDABLE);
    }

    /** Returns whether a woven wrapper keeps the offset and size of a parameter. */
    static boolean isKeptStream(Class<?> type) {
        return type == InputStream.class;
    }

    /**
     * Returns whether the position of any parameter must be recorded before the first attempt.
     *
     * @param countsKept whether the buffers and streams count whose positions a woven wrapper keeps
     */
    public static boolean isAnyRewindable(Class<?>[] types, boolean countsKept) {
        for (Class<?> each : types) {
            if (isRewindable(each) && (countsKept || !(Buffer.class.isAssignableFrom(each) || isKeptStream(each)))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether an attempt consumes an object; false for null. */
    public static boolean isReadOnce(@Nullable Object value) {
        return value != null && All.TYPES.get(value.getClass());
    }

    /**
     * Returns whether an attempt consumes an argument, the body of a request, a field, or an element at any depth. Takes
     * time in proportion to the number of elements, so it is only for calls that need another attempt. The
     * elements are skipped if their declared type rules that out.
     */
    static boolean isOrContainsReadOnce(Object argument, Type declared) {
        if (argument.getClass().getClassLoader() == null && isPlain(declared, MAX_PLAIN_DEPTH)) {
            return false;
        }
        Search search = new Search();
        search.accept(argument);
        while (!search.isFound && search.next() instanceof Object next) {
            try {
                search.open(next);
            } catch (RuntimeException unreadable) {
                // A view of a detached collection, for example. The attempt cannot have read its elements either.
            }
        }
        return search.isFound;
    }

    /** Returns whether a type is a final class without inputs, or an array, collection or map of such classes. */
    private static boolean isPlain(Type type, int depth) {
        if (type instanceof ParameterizedType generic && generic.getRawType() instanceof Class<?> raw) {
            return raw.getClassLoader() == null
                    && isAny(raw, List.of(Collection.class, Map.class))
                    && Arrays.stream(generic.getActualTypeArguments()).allMatch(each -> isPlain(each, depth));
        } else if (!(type instanceof Class<?> named) || depth == 0) {
            return false;
        } else if (named.isArray()) {
            return isPlain(named.getComponentType(), depth);
        } else {
            return Modifier.isFinal(named.getModifiers())
                    && !All.TYPES.get(named)
                    && !HttpTypes.INSTANCE.get(named)
                    && named.getTypeParameters().length == 0
                    && Fields.OF.get(named).stream().allMatch(each -> isPlain(each.getGenericType(), depth - 1));
        }
    }

    /**
     * Opens only the JDK's containers, since another collection may load its elements from a database. Of any other
     * object it reads the {@link Fields}. Allocates nothing for a value that has no parts to examine.
     */
    private static final class Search extends ObjectWalk {
        private boolean isFound;

        /** The latest class without parts. Most elements of a collection have the same one. */
        private @Nullable Class<?> skipped;

        Search() {
            super(/* expectedSize= */ 2);
        }

        @Override
        protected boolean admits(Object value) {
            if (value.getClass() == skipped) {
                return false;
            } else if (isReadOnce(value)) {
                isFound = true;
                return false;
            } else if (!hasParts(value)) {
                skipped = value.getClass();
                return false;
            }
            return true;
        }

        private static boolean hasParts(Object value) {
            Class<?> type = value.getClass();
            if (value instanceof Object[] || Holders.includes(type) || HttpTypes.INSTANCE.get(type)) {
                return true;
            }
            return type.getClassLoader() != null
                    ? !Fields.OF.get(type).isEmpty()
                    : value instanceof Collection<?> || value instanceof Map<?, ?>;
        }

        void open(Object value) {
            boolean isHttp = HttpTypes.INSTANCE.get(value.getClass());
            isFound = isHttp && RequestBodies.isOneShot(value);
            Object content = isHttp ? RequestBodies.content(value) : null;
            if (content != null) {
                accept(content);
            } else if (value instanceof Object[] || Holders.includes(value.getClass())) {
                acceptContents(value);
            } else if (value.getClass().getClassLoader() != null) {
                Fields.OF.forEach(value, this);
            } else if (value instanceof Map<?, ?> map) {
                map.values().forEach(this);
            } else if (value instanceof Collection<?> collection) {
                collection.forEach(this);
            }
        }
    }

    /** Returns whether a method declares a parameter that an attempt consumes. */
    public static boolean isAmongParameters(Method method) {
        for (Parameter each : method.getParameters()) {
            if (isConsumed(each) || isAppendedTo(each)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a parameter is declared as text that can be appended to, unlike a {@code CharSequence}. */
    static boolean isAppendedTo(Parameter parameter) {
        return Appendable.class.isAssignableFrom(parameter.getType());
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
            return plain.isArray() ? isOrHolds(plain.getComponentType()) : All.TYPES.get(plain);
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
        return All.TYPES.get(raw);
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
        return All.NAMES;
    }

    /** Returns the names of the types that are not consumed, although they extend one of {@link #names}. */
    public static List<String> repeatableNames() {
        return All.REPEATABLE;
    }

    /** Returns the names of the types whose position is recorded before the first attempt. */
    public static List<String> rewindableNames() {
        return REWINDABLE.stream().map(Class::getName).toList();
    }
}
