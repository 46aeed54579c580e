package dev.reknit.workflow.internal;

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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads an exception by Java serialization, which is the only reliable access to the private state of the
 * JDK's exceptions. Fields that are not serializable are encoded like the results of steps.
 *
 * <p>Reading is filtered: apart from exceptions and the JDK's base classes, no class may run its own deserialization
 * code. The bytes begin with a list of the classes that declare no {@code serialVersionUID}, so that editing those
 * classes does not make a record unreadable.
 */
final class SerializedFailure {
    private static final int MAX_BYTES = 512 << 10;
    private static final int MAX_DEPTH = 200;
    private static final Set<String> PLATFORM_MODULES = Set.of("java.base", "java.sql");

    /**
     * Classes whose instances Jackson's exceptions refer to. They are safe to read, because their {@code readObject}
     * methods are empty.
     */
    private static final Set<String> READ_NOTHING =
            Set.of("com.fasterxml.jackson.core.io.ContentReference", "tools.jackson.core.io.ContentReference");

    private SerializedFailure() {}

    /**
     * The value of a transient field that is part of an exception's message. These values are written after the
     * exception.
     */
    private record MessagePart(Object owner, String field, String text) implements Serializable {
        void restore() throws IllegalAccessException {
            for (Field each : transientStrings(owner.getClass())) {
                if (each.getName().equals(field) && each.get(owner) == null) {
                    each.set(owner, text);
                }
            }
        }
    }

    private static List<Field> transientStrings(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> each = type; each != null && !isPlatform(each); each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                if (field.getType() == String.class
                        && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == Modifier.TRANSIENT
                        && field.trySetAccessible()) {
                    fields.add(field);
                }
            }
        }
        return fields;
    }

    /** Replaces a value in the serialized stream by its bytes in Reknit's encoding. */
    private record Encoded(byte[] bytes) implements Serializable {}

    /**
     * Serializes an exception, and checks that it can be read.
     *
     * @param substitutes replacements for exceptions that it refers to
     * @throws IOException with the reason if it cannot be restored
     */
    static byte[] write(Throwable failure, Map<Throwable, Throwable> substitutes, Values values) throws IOException {
        try {
            ByteArrayOutputStream stream = new ByteArrayOutputStream();
            Output output = new Output(stream, substitutes, values);
            output.writeObject(failure);
            output.writeObject(output.messageParts.toArray());
            output.flush();
            if (stream.size() > MAX_BYTES) {
                throw new IOException("it has more than " + MAX_BYTES + " bytes");
            }
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream header = new DataOutputStream(bytes);
            header.writeInt(output.unversioned.size());
            for (ObjectStreamClass each : output.unversioned) {
                header.writeUTF(each.getName());
                header.writeLong(each.getSerialVersionUID());
            }
            stream.writeTo(bytes);
            Throwable copy = read(bytes.toByteArray(), values);
            if (!Objects.equals(copy.getMessage(), failure.getMessage())) {
                throw new IOException("its message depends on state that is not saved");
            }
            return bytes.toByteArray();
        } catch (RuntimeException | StackOverflowError unsuitable) {
            throw new IOException(unsuitable.toString(), unsuitable);
        }
    }

    static Throwable read(byte[] bytes, Values values) throws IOException {
        try {
            DataInputStream header = new DataInputStream(new ByteArrayInputStream(bytes));
            List<Map.Entry<String, Long>> unversioned = new ArrayList<>();
            for (int i = header.readInt(); i > 0; i--) {
                unversioned.add(Map.entry(header.readUTF(), header.readLong()));
            }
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
        if (READ_NOTHING.contains(type.getName())) {
            return true;
        }
        if (Proxy.class.isAssignableFrom(type) || type == SerializedLambda.class) {
            return false;
        }
        if (isPlatform(type)) {
            return PLATFORM_MODULES.contains(type.getModule().getName());
        }
        return !Externalizable.class.isAssignableFrom(type)
                && Stream.of(type.getDeclaredMethods())
                        .noneMatch(each -> each.getName().equals("readObject"));
    }

    /**
     * Returns whether a class belongs to the JDK. Checks the module instead of the class loader, because the agent puts
     * Reknit on the boot class path.
     */
    private static boolean isPlatform(Class<?> type) {
        String module = Objects.toString(type.getModule().getName(), "");
        return module.startsWith("java.") || module.startsWith("jdk.");
    }

    private static final class Output extends ObjectOutputStream {
        final List<ObjectStreamClass> unversioned = new ArrayList<>();
        final List<MessagePart> messageParts = new ArrayList<>();
        private final List<String> messages = new ArrayList<>();
        private final Map<Throwable, Throwable> substitutes;
        private final Values values;

        Output(ByteArrayOutputStream to, Map<Throwable, Throwable> substitutes, Values values) throws IOException {
            super(to);
            this.substitutes = substitutes;
            this.values = values;
            enableReplaceObject(true);
        }

        @Override
        protected void annotateClass(Class<?> type) {
            if (!type.isArray()
                    && !isPlatform(type)
                    && type != Encoded.class
                    && type != MessagePart.class
                    && Stream.of(type.getDeclaredFields())
                            .noneMatch(each -> each.getName().equals("serialVersionUID"))) {
                unversioned.add(ObjectStreamClass.lookupAny(type));
            }
        }

        @Override
        protected Object replaceObject(Object value) throws IOException {
            if (value.getClass() == NullPointerException.class) {
                return withFixedMessage((NullPointerException) value);
            }
            if (value instanceof Throwable failure) {
                Throwable written = substitutes.getOrDefault(failure, failure);
                messages.add(Objects.toString(written.getMessage(), ""));
                return withMessageParts(written);
            }
            if (value instanceof Serializable && isAllowed(value.getClass())) {
                return withMessageParts(value);
            }
            try {
                return new Encoded(values.encode(value));
            } catch (RuntimeException unsaveable) {
                throw new IOException("it holds a " + value.getClass().getName(), unsaveable);
            }
        }

        /**
         * Saves only the transient fields that appear in the message, which is recorded anyway. Other transient fields
         * may hold secrets.
         */
        private Object withMessageParts(Object owner) throws IOException {
            try {
                for (Field each : transientStrings(owner.getClass())) {
                    if (each.get(owner) instanceof String text
                            && messages.stream().anyMatch(message -> message.contains(text))) {
                        messageParts.add(new MessagePart(owner, each.getName(), text));
                    }
                }
                return owner;
            } catch (IllegalAccessException closed) {
                throw new IOException(closed);
            }
        }

        /**
         * Returns a copy with an explicit message. The JVM derives the original message from the failed instruction,
         * which is not serialized.
         */
        private static Throwable withFixedMessage(NullPointerException failure) {
            Throwable copy = new NullPointerException(failure.getMessage()).initCause(failure.getCause());
            copy.setStackTrace(failure.getStackTrace());
            Stream.of(failure.getSuppressed()).forEach(copy::addSuppressed);
            return copy;
        }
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
            } catch (ClassNotFoundException primitiveOrOwn) {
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
