package dev.reknit.workflow.internal;

import dev.reknit.workflow.internal.values.FailureParts;
import dev.reknit.workflow.internal.values.JdkFields;
import dev.reknit.workflow.internal.values.Values;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.Externalizable;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.Serializable;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.security.SignedObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the exceptions that release 965233e2 recorded by Java serialization. Fields that were not serializable are
 * encoded like the results of steps. The bytes begin with a list of the classes that declare no
 * {@code serialVersionUID}, so that editing those classes does not make a record unreadable.
 *
 * <p>The filter admits the classes that release 965233e2 could write. It is no security boundary, because the JDK's
 * collections call the methods of their elements.
 *
 * @hidden Internal; not part of the API.
 */
public final class SerializedFailure {
    private static final int MAX_BYTES = 512 << 10;
    private static final int MAX_DEPTH = 200;
    private static final Set<String> PLATFORM_MODULES = Set.of("java.base", "java.sql");

    /**
     * Classes whose instances Jackson's exceptions refer to. They are safe to read, because their {@code readObject}
     * methods are empty.
     */
    private static final Set<String> WITH_EMPTY_READ_OBJECT =
            Set.of("com.fasterxml.jackson.core.io.ContentReference", "tools.jackson.core.io.ContentReference");

    private SerializedFailure() {}

    /**
     * The value of a transient field that is part of an exception's message. These values are written after the
     * exception.
     */
    private record MessagePart(Object owner, String field, String text) implements Serializable {
        void restore() throws IllegalAccessException {
            for (Field each : FailureParts.fields(owner.getClass()).values()) {
                boolean isTransientString = each.getType() == String.class && Modifier.isTransient(each.getModifiers());
                if (isTransientString && each.getName().equals(field) && each.get(owner) == null) {
                    each.set(owner, text);
                }
            }
        }
    }

    /** Replaces a value in the serialized stream by its bytes in Reknit's encoding. */
    private record Encoded(byte[] bytes) implements Serializable {}

    public static Throwable read(byte[] bytes, Values values) throws IOException {
        try {
            DataInputStream header = new DataInputStream(new ByteArrayInputStream(bytes));
            List<Map.Entry<String, Long>> unversioned = new ArrayList<>();
            for (int i = header.readInt(); i > 0; i--) {
                unversioned.add(Map.entry(header.readUTF(), header.readLong()));
            }
            // Replace each recorded serialVersionUID by the current one. The string has one character for each byte.
            String stream = new String(header.readAllBytes(), StandardCharsets.ISO_8859_1);
            for (Map.Entry<String, Long> each : unversioned) {
                ObjectStreamClass now = ObjectStreamClass.lookupAny(Class.forName(each.getKey(), false, values.loader));
                stream = stream.replace(
                        descriptor(each.getKey(), each.getValue()),
                        descriptor(each.getKey(), now.getSerialVersionUID()));
            }
            Input input = new Input(stream.getBytes(StandardCharsets.ISO_8859_1), values);
            Throwable failure = (Throwable) input.readObject();
            for (Object each : (Object[]) input.readObject()) {
                ((MessagePart) each).restore();
            }
            return failure;
        } catch (ReflectiveOperationException | LinkageError | RuntimeException unreadable) {
            throw new IOException(unreadable.toString(), unreadable);
        }
    }

    /** Returns the beginning of a class descriptor, as the serialization protocol specifies it. */
    private static String descriptor(String name, long version) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeByte(ObjectOutputStream.TC_CLASSDESC);
        out.writeUTF(name);
        out.writeLong(version);
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }

    private static boolean isAllowed(Class<?> type) {
        if (type.isArray() || type.isPrimitive() || type.isEnum() || Throwable.class.isAssignableFrom(type)) {
            return true;
        }
        if (WITH_EMPTY_READ_OBJECT.contains(type.getName())) {
            return true;
        }
        if (Proxy.class.isAssignableFrom(type) || type == SerializedLambda.class || type == SignedObject.class) {
            return false;
        }
        if (JdkFields.isPlatform(type)) {
            return PLATFORM_MODULES.contains(type.getModule().getName());
        }
        return !Externalizable.class.isAssignableFrom(type)
                && Stream.of(type.getDeclaredMethods())
                        .noneMatch(each -> each.getName().equals("readObject"));
    }

    private static final class Input extends ObjectInputStream {
        private final Values values;

        Input(byte[] bytes, Values values) throws IOException {
            super(new ByteArrayInputStream(bytes));
            this.values = values;
            enableResolveObject(true);
            setObjectInputFilter(ObjectInputFilter.merge(Input::check, getObjectInputFilter()));
        }

        private static ObjectInputFilter.Status check(ObjectInputFilter.FilterInfo next) {
            boolean allowed = next.depth() <= MAX_DEPTH
                    && next.arrayLength() <= MAX_BYTES
                    && (next.serialClass() == null || isAllowed(next.serialClass()));
            return allowed ? ObjectInputFilter.Status.ALLOWED : ObjectInputFilter.Status.REJECTED;
        }

        @Override
        protected Class<?> resolveClass(ObjectStreamClass type) throws IOException, ClassNotFoundException {
            try {
                return Class.forName(type.getName(), false, values.loader);
            } catch (ClassNotFoundException notInLoader) {
                return super.resolveClass(type);
            }
        }

        @Override
        protected Class<?> resolveProxyClass(String[] interfaces) throws InvalidClassException {
            throw new InvalidClassException("it holds a proxy");
        }

        @Override
        protected @Nullable Object resolveObject(Object value) {
            return value instanceof Encoded encoded ? values.decode(encoded.bytes, 0) : value;
        }
    }
}
