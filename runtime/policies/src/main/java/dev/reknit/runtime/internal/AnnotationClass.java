package dev.reknit.runtime.internal;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The attributes of one of Reknit's annotation types, and the subclass of {@link AnnotationInstance} that implements
 * it. Each method of the subclass is {@code return (T) attribute("name")}. Writing that class takes a fraction of the
 * time of a proxy class, for which the JDK loads a bytecode library and defines a module. Thread-safe.
 */
final class AnnotationClass {
    private static final Map<Class<?>, AnnotationClass> BY_TYPE = new ConcurrentHashMap<>();

    private final Map<String, Class<?>> types = new LinkedHashMap<>();
    private final Map<String, Object> defaults = new LinkedHashMap<>();

    /** Null if this JVM cannot define classes, as in a native image. */
    private final @Nullable Constructor<?> constructor;

    private AnnotationClass(Class<?> type) {
        for (Method each : type.getDeclaredMethods()) {
            if (Modifier.isAbstract(each.getModifiers())) {
                types.put(each.getName(), each.getReturnType());
                Object value = each.getDefaultValue();
                if (value != null) {
                    defaults.put(each.getName(), value);
                }
            }
        }
        constructor = define(type, types);
    }

    static AnnotationClass of(Class<?> type) {
        AnnotationClass known = BY_TYPE.get(type);
        if (known == null) {
            if (!AnnotationInstance.isBuiltIn(type)) {
                throw new IllegalArgumentException(type.getName() + " is not one of Reknit's annotations");
            }
            known = new AnnotationClass(type);
            BY_TYPE.put(type, known); // A race only defines a second class.
        }
        return known;
    }

    /** Returns the type of each attribute. */
    Map<String, Class<?>> types() {
        return types;
    }

    /** Returns the value of each attribute that has a default. */
    Map<String, Object> defaults() {
        return defaults;
    }

    /** Returns the annotation with the given values; null if there is no subclass. */
    @Nullable
    Object instantiate(AnnotationInstance values) {
        try {
            return constructor == null ? null : constructor.newInstance(values);
        } catch (ReflectiveOperationException failure) {
            TransientErrors.throwIfCauseOf(failure);
            return null;
        }
    }

    private static @Nullable Constructor<?> define(Class<?> type, Map<String, Class<?>> attributes) {
        try {
            return MethodHandles.lookup()
                    .defineHiddenClass(new Writer().write(type, attributes), true)
                    .lookupClass()
                    .getDeclaredConstructor(AnnotationInstance.class);
        } catch (VirtualMachineError outOfSpace) {
            throw outOfSpace;
        } catch (IOException | ReflectiveOperationException | RuntimeException | Error unsupported) {
            return null;
        }
    }

    /** Writes the class file, as chapter 4 of the JVM specification defines it. */
    private static final class Writer {
        private static final int ALOAD_0 = 42;
        private static final int ALOAD_1 = 43;
        private static final int LDC_W = 19;
        private static final int IRETURN = 172;
        private static final int RETURN = 177;
        private static final int INVOKEVIRTUAL = 182;
        private static final int INVOKESPECIAL = 183;
        private static final int CHECKCAST = 192;
        private static final int TEXT = 1;
        private static final int CLASS = 7;
        private static final int STRING = 8;
        private static final int METHOD = 10;
        private static final int NAME_AND_TYPE = 12;

        private final ByteArrayOutputStream poolBytes = new ByteArrayOutputStream();
        private final DataOutputStream pool = new DataOutputStream(poolBytes);
        private final ByteArrayOutputStream restBytes = new ByteArrayOutputStream();
        private final DataOutputStream rest = new DataOutputStream(restBytes);
        private int constants;

        byte[] write(Class<?> type, Map<String, Class<?>> attributes) throws IOException {
            String name = AnnotationInstance.class.getName();
            int code = text("Code");
            int base = type(name);
            int read = method(base, "attribute", "(Ljava/lang/String;)Ljava/lang/Object;");
            String copying = "(" + AnnotationInstance.class.descriptorString() + ")V";
            int flags = Modifier.PUBLIC | Modifier.FINAL; // Applications may invoke the methods of getClass().
            shorts(rest, flags, type(name + "$" + type.getSimpleName()), base, 1, type(type.getName()));
            shorts(rest, 0, attributes.size() + 1); // fields, methods
            begin("<init>", copying, code, 6);
            rest.write(ALOAD_0);
            rest.write(ALOAD_1);
            instruction(INVOKESPECIAL, method(base, "<init>", copying));
            end(RETURN);
            for (Map.Entry<String, Class<?>> each : attributes.entrySet()) {
                attribute(each.getKey(), each.getValue(), code, read);
            }
            shorts(rest, 0); // attributes
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            shorts(new DataOutputStream(file), 0xCAFE, 0xBABE, 0, 61, constants + 1);
            poolBytes.writeTo(file);
            restBytes.writeTo(file);
            return file.toByteArray();
        }

        private void attribute(String name, Class<?> result, int code, int read) throws IOException {
            String descriptor = "()" + result.descriptorString();
            int boxed = type(MethodType.methodType(result).wrap().returnType().getName());
            begin(name, descriptor, code, result.isPrimitive() ? 14 : 11);
            rest.write(ALOAD_0);
            instruction(LDC_W, constant(STRING, text(name)));
            instruction(INVOKEVIRTUAL, read);
            instruction(CHECKCAST, boxed);
            if (result.isPrimitive()) {
                instruction(INVOKEVIRTUAL, method(boxed, result.getName() + "Value", descriptor));
            }
            // The instructions that return an int, a long, a float, a double and a reference follow each other.
            end(IRETURN + (result.isPrimitive() ? "JFD".indexOf(descriptor.charAt(2)) + 1 : 4));
        }

        /** Begins a public method with the given length of code, two slots of stack and two locals. */
        private void begin(String name, String descriptor, int code, int length) throws IOException {
            shorts(rest, Modifier.PUBLIC, text(name), text(descriptor), 1, code, 0, length + 12, 2, 2, 0, length);
        }

        private void instruction(int opcode, int constant) throws IOException {
            rest.write(opcode);
            rest.writeShort(constant);
        }

        private void end(int opcode) throws IOException {
            rest.write(opcode);
            shorts(rest, 0, 0); // handlers, attributes
        }

        private int method(int owner, String name, String descriptor) throws IOException {
            return constant(METHOD, owner, constant(NAME_AND_TYPE, text(name), text(descriptor)));
        }

        private int type(String name) throws IOException {
            return constant(CLASS, text(name.replace('.', '/')));
        }

        private int text(String text) throws IOException {
            pool.write(TEXT);
            pool.writeUTF(text);
            return ++constants;
        }

        private int constant(int tag, int... others) throws IOException {
            pool.write(tag);
            shorts(pool, others);
            return ++constants;
        }

        private static void shorts(DataOutputStream out, int... values) throws IOException {
            for (int each : values) {
                out.writeShort(each);
            }
        }
    }
}
