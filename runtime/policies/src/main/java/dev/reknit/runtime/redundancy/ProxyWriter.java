package dev.reknit.runtime.redundancy;

import dev.reknit.Key;
import dev.reknit.runtime.PooledMethod;
import dev.reknit.runtime.input.ReadOnce;
import dev.reknit.runtime.internal.SourceProbe;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes the class file of a {@link PoolProxy} subclass, and loads it as a hidden class next to the class that declares
 * the field. {@link PoolProxy} shows the form of the generated code. The bytecode is written by hand, because the
 * runtime has no class file library and only about a dozen instructions are needed. Trailing comments name the items of
 * the class file as chapter 4 of the JVM specification does.
 */
final class ProxyWriter {
    private static final String SUPERCLASS = PoolProxy.class.getName().replace('.', '/');
    private static final String OBJECT = "java/lang/Object";
    private static final int JAVA_11 = 55;
    /** The limit on the parameter slots of a method, which keeps the index of each local variable within a byte. */
    private static final int MAX_SLOTS = 200;

    private static final MethodType CONSTRUCTOR = MethodType.methodType(void.class, Object.class, Method[].class);

    private static final int ACC_SUPER = 0x20;
    private static final int ACC_SYNTHETIC = 0x1000;

    // The tags of a stack map (JVMS 4.7.4).
    private static final int APPEND_ONE_LOCAL_FRAME = 252;
    private static final int SAME_LOCALS_ONE_STACK_ITEM_FRAME = 247;
    private static final int OBJECT_VARIABLE = 7;

    // Opcodes.
    private static final int SIPUSH = 17;
    private static final int ILOAD = 21;
    private static final int ALOAD = 25;
    private static final int ASTORE = 58;
    private static final int AASTORE = 83;
    private static final int POP = 87;
    private static final int DUP = 89;
    private static final int SWAP = 95;
    private static final int IRETURN = 172;
    private static final int RETURN = 177;
    private static final int INVOKEVIRTUAL = 182;
    private static final int INVOKESPECIAL = 183;
    private static final int INVOKESTATIC = 184;
    private static final int INVOKEINTERFACE = 185;
    private static final int ANEWARRAY = 189;
    private static final int CHECKCAST = 192;
    private static final int IFNULL = 198;

    private final Class<?> type;
    private final String name;
    private final ProxyConstantPool pool = new ProxyConstantPool();

    private ProxyWriter(Class<?> type, String name) {
        this.type = type;
        this.name = name;
    }

    /** Creates the proxies of one field. */
    record Factory(MethodHandle constructor, Method[] methods) {
        Object create(Group group) throws Throwable {
            return constructor.invokeExact((Object) group, methods);
        }
    }

    /**
     * Generates the class for a field.
     *
     * @param lookup a full-privilege lookup of the class with the field
     * @param type the field's interface
     * @return null if that is impossible, such as when a result type is inaccessible to the class
     */
    static @Nullable Factory generate(MethodHandles.Lookup lookup, Class<?> type) {
        if (SourceProbe.IN_NATIVE_IMAGE) {
            return null; // An image cannot define classes.
        }
        try {
            Map<String, Method> methods = new LinkedHashMap<>();
            int slots = 0;
            for (Method each : type.getMethods()) {
                MethodType shape = MethodType.methodType(each.getReturnType(), each.getParameterTypes());
                if (!Modifier.isStatic(each.getModifiers()) && !isOfObject(each)) {
                    methods.putIfAbsent(each.getName() + shape.toMethodDescriptorString(), each);
                    slots = Math.max(slots, slots(each.getParameterTypes()));
                    checkAccessible(lookup, each.getReturnType());
                }
            }
            checkAccessible(lookup, type);
            if (slots > MAX_SLOTS || methods.size() > Short.MAX_VALUE) {
                return null;
            }
            Method[] all = methods.values().toArray(Method[]::new);
            String name = lookup.lookupClass().getName().replace('.', '/') + "$reknit$PoolProxy";
            byte[] classFile = new ProxyWriter(type, name).write(all);
            MethodHandles.Lookup generated = lookup.defineHiddenClass(classFile, false);
            MethodHandle constructor = generated.findConstructor(generated.lookupClass(), CONSTRUCTOR);
            return new Factory(constructor.asType(CONSTRUCTOR.changeReturnType(Object.class)), all);
        } catch (IOException | ReflectiveOperationException | LinkageError | RuntimeException impossible) {
            return null; // Fall back to a JDK proxy, which behaves the same but is slower.
        }
    }

    private static void checkAccessible(MethodHandles.Lookup lookup, Class<?> type) throws IllegalAccessException {
        Class<?> element = type;
        while (element.isArray()) {
            element = element.getComponentType();
        }
        if (!element.isPrimitive()) {
            Class<?> unused = lookup.accessClass(element);
        }
    }

    private static boolean isOfObject(Method method) {
        return Arrays.stream(Object.class.getMethods())
                .anyMatch(each -> each.getName().equals(method.getName())
                        && Arrays.equals(each.getParameterTypes(), method.getParameterTypes()));
    }

    private static int slots(Class<?>... types) {
        int slots = 0;
        for (Class<?> each : types) {
            slots += each == long.class || each == double.class ? 2 : 1;
        }
        return slots;
    }

    private byte[] write(Method[] methods) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(body);
        out.writeShort(Modifier.FINAL | ACC_SUPER | ACC_SYNTHETIC);
        out.writeShort(pool.type(name)); // this_class
        out.writeShort(pool.type(SUPERCLASS)); // super_class
        out.writeShort(1); // interfaces_count
        out.writeShort(pool.type(internal(type)));
        out.writeShort(0); // fields_count
        out.writeShort(methods.length + 1); // methods_count, with the constructor
        writeMethod(out, "<init>", CONSTRUCTOR.toMethodDescriptorString(), constructor());
        for (int i = 0; i < methods.length; i++) {
            MethodType shape = MethodType.methodType(methods[i].getReturnType(), methods[i].getParameterTypes());
            writeMethod(
                    out,
                    methods[i].getName(),
                    shape.toMethodDescriptorString(),
                    new Code(methods[i], i).toCodeAttribute());
        }
        out.writeShort(0); // attributes_count

        // The constant pool precedes the body in the file, but is complete only now.
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        DataOutputStream file = new DataOutputStream(all);
        file.writeInt(0xCAFEBABE);
        file.writeShort(0); // minor_version
        file.writeShort(JAVA_11);
        pool.write(file);
        body.writeTo(file);
        return all.toByteArray();
    }

    private void writeMethod(DataOutputStream out, String method, String descriptor, byte[] code) throws IOException {
        out.writeShort(Modifier.PUBLIC);
        out.writeShort(pool.text(method));
        out.writeShort(pool.text(descriptor));
        out.writeShort(1); // attributes_count
        out.writeShort(pool.text("Code"));
        out.writeInt(code.length);
        out.write(code);
    }

    /** Returns the Code attribute of the constructor, which passes its two arguments to the superclass. */
    private byte[] constructor() throws IOException {
        ByteArrayOutputStream code = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(code);
        out.writeShort(3); // max_stack
        out.writeShort(3); // max_locals
        out.writeInt(10); // code_length
        for (int local = 0; local < 3; local++) {
            out.writeByte(ALOAD);
            out.writeByte(local);
        }
        out.writeByte(INVOKESPECIAL);
        out.writeShort(pool.method(SUPERCLASS, "<init>", CONSTRUCTOR.toMethodDescriptorString()));
        out.writeByte(RETURN);
        out.writeShort(0); // exception_table_length
        out.writeShort(0); // attributes_count
        return code.toByteArray();
    }

    private static String internal(Class<?> type) {
        return type.getName().replace('.', '/');
    }

    /** The code of one method, as {@link PoolProxy} shows it. */
    private final class Code {
        private final Method method;
        private final int number;
        private final Class<?>[] parameters;
        private final Class<?> result;
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        /** The local variables of the instance and of the failure. */
        private final int instance;

        private final int failure;

        // Offsets in the code, which are set as it is emitted: the jump to the slow path, the range that the exception
        // handler covers, and the two jump targets.
        private int jumpAt;
        private int tryStart;
        private int tryEnd;
        private int slowPathStart;
        private int handlerStart;

        Code(Method method, int number) {
            this.method = method;
            this.number = number;
            this.parameters = method.getParameterTypes();
            this.result = method.getReturnType();
            this.instance = 1 + slots(parameters);
            this.failure = instance + 1;
        }

        /**
         * Returns the Code attribute. The code has up to three sections: the direct call of a member, the slow path
         * through {@code PoolProxy.call}, and the exception handler of the direct call.
         */
        byte[] toCodeAttribute() throws IOException {
            if (!allowsDirectCall()) {
                emitSlowPath();
                return attribute(bytes.toByteArray(), /* hasDirectCall= */ false);
            }
            emitDirectCall();
            emitSlowPath();
            emitHandler();
            byte[] code = bytes.toByteArray();
            int jumpOffset = slowPathStart - jumpAt;
            code[jumpAt + 1] = (byte) (jumpOffset >> 8);
            code[jumpAt + 2] = (byte) jumpOffset;
            return attribute(code, /* hasDirectCall= */ true);
        }

        private boolean allowsDirectCall() {
            return !PooledMethod.isAsynchronous(method)
                    && !ReadOnce.isAnyRewindable(method.getParameterTypes(), /* countsKept= */ true)
                    && Arrays.stream(method.getParameters()).noneMatch(each -> each.isAnnotationPresent(Key.class));
        }

        private void emitDirectCall() {
            emitCallOnThis("first", "()Ljava/lang/Object;");
            local(ASTORE, instance);
            local(ALOAD, instance);
            jumpAt = bytes.size();
            op(IFNULL, 0); // The offset is filled in once the slow path has been emitted.
            tryStart = bytes.size();
            emitInstanceCall();
            if (!result.isPrimitive()) {
                emitResultCheck();
            }
            tryEnd = bytes.size();
            local(ALOAD, 0);
            local(ALOAD, instance);
            op(INVOKEVIRTUAL, pool.method(SUPERCLASS, "succeeded", "(Ljava/lang/Object;)V"));
            emitReturn();
        }

        private void emitSlowPath() {
            slowPathStart = bytes.size();
            local(ALOAD, 0);
            op(SIPUSH, number);
            emitArgumentArray();
            op(INVOKEVIRTUAL, pool.method(SUPERCLASS, "call", "(I[Ljava/lang/Object;)Ljava/lang/Object;"));
            emitConvertAndReturn();
        }

        private void emitHandler() {
            handlerStart = bytes.size();
            local(ASTORE, failure);
            local(ALOAD, 0);
            local(ALOAD, instance);
            local(ALOAD, failure);
            op(SIPUSH, number);
            emitArgumentArray();
            String shape = "(Ljava/lang/Object;Ljava/lang/Throwable;I[Ljava/lang/Object;)Ljava/lang/Object;";
            op(INVOKEVIRTUAL, pool.method(SUPERCLASS, "failed", shape));
            emitConvertAndReturn();
        }

        private void emitInstanceCall() {
            local(ALOAD, 0);
            local(ALOAD, instance);
            op(INVOKEVIRTUAL, pool.method(SUPERCLASS, "reknit$instance", "(Ljava/lang/Object;)Ljava/lang/Object;"));
            op(CHECKCAST, pool.type(internal(type)));
            int slot = 1;
            for (Class<?> each : parameters) {
                local(ILOAD + opcodeOffset(each), slot);
                slot += slots(each);
            }
            String shape = MethodType.methodType(result, parameters).toMethodDescriptorString();
            op(INVOKEINTERFACE, pool.interfaceMethod(internal(type), method.getName(), shape));
            bytes.write(slot); // INVOKEINTERFACE also takes the number of argument slots, and a zero.
            bytes.write(0);
        }

        private void emitResultCheck() {
            bytes.write(DUP);
            local(ALOAD, 0);
            bytes.write(SWAP);
            local(ALOAD, instance);
            op(SIPUSH, number);
            op(INVOKEVIRTUAL, pool.method(SUPERCLASS, "reknit$check", "(Ljava/lang/Object;Ljava/lang/Object;I)V"));
        }

        private void emitCallOnThis(String called, String shape) {
            local(ALOAD, 0);
            op(INVOKEVIRTUAL, pool.method(SUPERCLASS, called, shape));
        }

        /** Leaves an array with all arguments on the stack. */
        private void emitArgumentArray() {
            op(SIPUSH, parameters.length);
            op(ANEWARRAY, pool.type(OBJECT));
            int slot = 1;
            for (int i = 0; i < parameters.length; i++) {
                bytes.write(DUP);
                op(SIPUSH, i);
                local(ILOAD + opcodeOffset(parameters[i]), slot);
                if (parameters[i].isPrimitive()) {
                    Class<?> box = OwnerMethod.boxed(parameters[i]);
                    String shape = MethodType.methodType(box, parameters[i]).toMethodDescriptorString();
                    op(INVOKESTATIC, pool.method(internal(box), "valueOf", shape));
                }
                bytes.write(AASTORE);
                slot += slots(parameters[i]);
            }
        }

        /** Emits the code that converts the object on the stack to the method's result type, and returns it. */
        private void emitConvertAndReturn() {
            if (result == void.class) {
                bytes.write(POP);
            } else if (result.isPrimitive()) {
                String box = internal(OwnerMethod.boxed(result));
                op(CHECKCAST, pool.type(box));
                String shape = MethodType.methodType(result).toMethodDescriptorString();
                op(INVOKEVIRTUAL, pool.method(box, result.getName() + "Value", shape));
            } else if (result != Object.class) {
                op(CHECKCAST, pool.type(internal(result)));
            }
            emitReturn();
        }

        private void emitReturn() {
            bytes.write(result == void.class ? RETURN : IRETURN + opcodeOffset(result));
        }

        private void local(int operation, int slot) {
            bytes.write(operation);
            bytes.write(slot);
        }

        private void op(int operation, int operand) {
            bytes.write(operation);
            bytes.write(operand >> 8);
            bytes.write(operand);
        }

        /** Builds the Code attribute. Only a direct call needs an exception table and a stack map. */
        private byte[] attribute(byte[] code, boolean hasDirectCall) throws IOException {
            ByteArrayOutputStream attribute = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(attribute);
            out.writeShort(instance + 12); // max_stack; an upper bound
            out.writeShort(failure + 1); // max_locals
            out.writeInt(code.length);
            out.write(code);
            if (hasDirectCall) {
                writeExceptionTable(out);
                out.writeShort(1); // attributes_count
                writeStackMap(out);
            } else {
                out.writeShort(0); // exception_table_length
                out.writeShort(0); // attributes_count
            }
            return attribute.toByteArray();
        }

        private void writeExceptionTable(DataOutputStream out) throws IOException {
            out.writeShort(1); // exception_table_length
            out.writeShort(tryStart);
            out.writeShort(tryEnd);
            out.writeShort(handlerStart);
            out.writeShort(0); // catch_type: everything
        }

        /** Writes the frames of the two jump targets. */
        private void writeStackMap(DataOutputStream out) throws IOException {
            out.writeShort(pool.text("StackMapTable"));
            out.writeInt(2 + 6 + 6); // attribute_length: a count, and two frames
            out.writeShort(2); // number_of_entries

            // The slow path has the instance as a further local variable.
            out.writeByte(APPEND_ONE_LOCAL_FRAME);
            out.writeShort(slowPathStart);
            out.writeByte(OBJECT_VARIABLE);
            out.writeShort(pool.type(OBJECT));

            // The handler also has the failure on the stack.
            out.writeByte(SAME_LOCALS_ONE_STACK_ITEM_FRAME);
            out.writeShort(handlerStart - slowPathStart - 1); // offset_delta
            out.writeByte(OBJECT_VARIABLE);
            out.writeShort(pool.type("java/lang/Throwable"));
        }

        /** Returns the offset of a type's load or return opcode from the opcode for int. */
        private static int opcodeOffset(Class<?> type) {
            if (!type.isPrimitive()) {
                return 4;
            }
            if (type == long.class) {
                return 1;
            }
            if (type == float.class) {
                return 2;
            }
            return type == double.class ? 3 : 0;
        }
    }
}
