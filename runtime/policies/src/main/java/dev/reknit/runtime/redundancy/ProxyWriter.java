package dev.reknit.runtime.redundancy;

import dev.reknit.Key;
import dev.reknit.runtime.PooledMethod;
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
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes the class file of a {@link Front} subclass, and loads it as a hidden class next to the class that declares the
 * field. {@link Front} shows the form of the generated code. The bytecode is written by hand, because the runtime has
 * no class file library and only about a dozen instructions are needed.
 */
final class ProxyWriter {
    private static final String FRONT = Front.class.getName().replace('.', '/');
    private static final String OBJECT = "java/lang/Object";
    private static final int JAVA_11 = 55;
    /** The limit on the parameter slots of a method, which keeps the index of each local variable within a byte. */
    private static final int MAX_SLOTS = 200;

    private static final MethodType CONSTRUCTOR = MethodType.methodType(void.class, Object.class, Method[].class);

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
    private final ConstantPool pool = new ConstantPool();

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
            String name = lookup.lookupClass().getName().replace('.', '/') + "$reknit$Front";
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
        out.writeShort(Modifier.FINAL | 0x20 | 0x1000); // The access flags ACC_FINAL, ACC_SUPER and ACC_SYNTHETIC.
        out.writeShort(pool.type(name));
        out.writeShort(pool.type(FRONT));
        out.writeShort(1);
        out.writeShort(pool.type(internal(type)));
        out.writeShort(0);
        // Above: this class, its superclass, one interface and no fields. Below: the methods, and no attributes.
        out.writeShort(methods.length + 1);
        writeMethod(out, "<init>", CONSTRUCTOR.toMethodDescriptorString(), constructor());
        for (int i = 0; i < methods.length; i++) {
            MethodType shape = MethodType.methodType(methods[i].getReturnType(), methods[i].getParameterTypes());
            writeMethod(
                    out,
                    methods[i].getName(),
                    shape.toMethodDescriptorString(),
                    new Code(methods[i], i).toCodeAttribute());
        }
        out.writeShort(0);
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        DataOutputStream file = new DataOutputStream(all);
        file.writeInt(0xCAFEBABE);
        file.writeShort(0);
        file.writeShort(JAVA_11);
        pool.write(file);
        body.writeTo(file);
        return all.toByteArray();
    }

    private void writeMethod(DataOutputStream out, String method, String descriptor, byte[] code) throws IOException {
        out.writeShort(Modifier.PUBLIC);
        out.writeShort(pool.text(method));
        out.writeShort(pool.text(descriptor));
        out.writeShort(1);
        out.writeShort(pool.text("Code"));
        out.writeInt(code.length);
        out.write(code);
    }

    private byte[] constructor() throws IOException {
        ByteArrayOutputStream code = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(code);
        out.writeShort(3);
        out.writeShort(3);
        out.writeInt(10); // The length of the code, after the sizes of the stack and the local variables.
        for (int local = 0; local < 3; local++) {
            out.writeByte(ALOAD);
            out.writeByte(local);
        }
        out.writeByte(INVOKESPECIAL);
        out.writeShort(pool.method(FRONT, "<init>", CONSTRUCTOR.toMethodDescriptorString(), false));
        out.writeByte(RETURN);
        out.writeShort(0);
        out.writeShort(0);
        return code.toByteArray();
    }

    private static String internal(Class<?> type) {
        return type.getName().replace('.', '/');
    }

    /** The code of one method, as {@link Front} shows it. */
    private final class Code {
        private final Method method;
        private final int number;
        private final Class<?>[] parameters;
        private final Class<?> result;
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        /** The local variables of the instance and of the failure. */
        private final int instance;

        private final int failure;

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
         * through {@code Front.call}, and the exception handler of the direct call.
         */
        byte[] toCodeAttribute() throws IOException {
            boolean hasDirectCall = !PooledMethod.isAsynchronous(method)
                    && !Consumables.areOf(method)
                    && Arrays.stream(method.getParameters()).noneMatch(each -> each.isAnnotationPresent(Key.class));
            int begin = 0;
            int end = 0;
            int branch = 0;
            if (hasDirectCall) {
                emitCallOnThis("first", "()Ljava/lang/Object;");
                local(ASTORE, instance);
                local(ALOAD, instance);
                branch = bytes.size();
                op(IFNULL, 0);
                begin = bytes.size();
                callInstance();
                if (!result.isPrimitive()) {
                    checkResult();
                }
                end = bytes.size();
                local(ALOAD, 0);
                local(ALOAD, instance);
                op(INVOKEVIRTUAL, pool.method(FRONT, "succeeded", "(Ljava/lang/Object;)V", false));
                emitReturn();
            }
            int slow = bytes.size();
            local(ALOAD, 0);
            op(SIPUSH, number);
            arguments();
            op(INVOKEVIRTUAL, pool.method(FRONT, "call", "(I[Ljava/lang/Object;)Ljava/lang/Object;", false));
            emitConvertAndReturn();
            int handler = bytes.size();
            if (hasDirectCall) {
                local(ASTORE, failure);
                local(ALOAD, 0);
                local(ALOAD, instance);
                local(ALOAD, failure);
                op(SIPUSH, number);
                arguments();
                op(
                        INVOKEVIRTUAL,
                        pool.method(
                                FRONT,
                                "failed",
                                "(Ljava/lang/Object;Ljava/lang/Throwable;I[Ljava/lang/Object;)Ljava/lang/Object;",
                                false));
                emitConvertAndReturn();
            }
            byte[] code = bytes.toByteArray();
            if (hasDirectCall) {
                // Fill in the offset by which IFNULL jumps to the slow path.
                code[branch + 1] = (byte) ((slow - branch) >> 8);
                code[branch + 2] = (byte) (slow - branch);
            }
            return attribute(code, hasDirectCall, new int[] {begin, end, slow, handler});
        }

        /**
         * Builds the Code attribute: the bytecode with its sizes, its exception handler, and the stack map frames of
         * the two jump targets. {@code at} holds four offsets: the start and the end of the range that the handler
         * covers, the slow path, and the handler.
         */
        private byte[] attribute(byte[] code, boolean hasDirectCall, int[] at) throws IOException {
            ByteArrayOutputStream attribute = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(attribute);
            out.writeShort(instance + 12); // An upper bound of the stack size.
            out.writeShort(failure + 1);
            out.writeInt(code.length);
            out.write(code);
            if (!hasDirectCall) {
                out.writeShort(0);
                out.writeShort(0);
                return attribute.toByteArray();
            }
            out.writeShort(1);
            // The only entry of the exception table: start, end, handler, and 0 to catch everything.
            out.writeShort(at[0]);
            out.writeShort(at[1]);
            out.writeShort(at[3]);
            out.writeShort(0);
            out.writeShort(1);
            out.writeShort(pool.text("StackMapTable"));
            out.writeInt(2 + 6 + 6); // The length: a count, and two frames.
            out.writeShort(2);
            out.writeByte(252); // An append frame, with one more local variable than at the start of the method.
            out.writeShort(at[2]);
            out.writeByte(7);
            out.writeShort(pool.type(OBJECT));
            out.writeByte(247); // A frame with the same local variables, and the failure on the stack.
            out.writeShort(at[3] - at[2] - 1);
            out.writeByte(7);
            out.writeShort(pool.type("java/lang/Throwable"));
            return attribute.toByteArray();
        }

        private void checkResult() {
            bytes.write(DUP);
            local(ALOAD, 0);
            bytes.write(SWAP);
            local(ALOAD, instance);
            op(SIPUSH, number);
            op(INVOKEVIRTUAL, pool.method(FRONT, "reknit$check", "(Ljava/lang/Object;Ljava/lang/Object;I)V", false));
        }

        private void callInstance() {
            local(ALOAD, 0);
            local(ALOAD, instance);
            op(INVOKEVIRTUAL, pool.method(FRONT, "reknit$instance", "(Ljava/lang/Object;)Ljava/lang/Object;", false));
            op(CHECKCAST, pool.type(internal(type)));
            int slot = 1;
            for (Class<?> each : parameters) {
                local(ILOAD + kind(each), slot);
                slot += slots(each);
            }
            String shape = MethodType.methodType(result, parameters).toMethodDescriptorString();
            op(INVOKEINTERFACE, pool.method(internal(type), method.getName(), shape, true));
            bytes.write(slot);
            bytes.write(0);
        }

        private void emitCallOnThis(String called, String shape) {
            local(ALOAD, 0);
            op(INVOKEVIRTUAL, pool.method(FRONT, called, shape, false));
        }

        /** Leaves an array with all arguments on the stack. */
        private void arguments() {
            op(SIPUSH, parameters.length);
            op(ANEWARRAY, pool.type(OBJECT));
            int slot = 1;
            for (int i = 0; i < parameters.length; i++) {
                bytes.write(DUP);
                op(SIPUSH, i);
                local(ILOAD + kind(parameters[i]), slot);
                if (parameters[i].isPrimitive()) {
                    Class<?> box = OwnerMethod.boxed(parameters[i]);
                    String shape = MethodType.methodType(box, parameters[i]).toMethodDescriptorString();
                    op(INVOKESTATIC, pool.method(internal(box), "valueOf", shape, false));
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
                op(INVOKEVIRTUAL, pool.method(box, result.getName() + "Value", shape, false));
            } else if (result != Object.class) {
                op(CHECKCAST, pool.type(internal(result)));
            }
            emitReturn();
        }

        private void emitReturn() {
            bytes.write(result == void.class ? RETURN : IRETURN + kind(result));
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

        /** Returns the offset of a type's load or return opcode from the opcode for int. */
        private static int kind(Class<?> type) {
            if (!type.isPrimitive()) {
                return 4;
            }
            return type == long.class ? 1 : type == float.class ? 2 : type == double.class ? 3 : 0;
        }
    }

    /**
     * The constant pool of the class file, which holds each constant only once. A constant is a list that begins with
     * its tag: 1 for Utf8, 7 for Class, 10 for Methodref, 11 for InterfaceMethodref and 12 for NameAndType.
     */
    private static final class ConstantPool {
        private final Map<List<Object>, Integer> indices = new LinkedHashMap<>();

        int text(String text) {
            return add(1, text);
        }

        int type(String internalName) {
            return add(7, text(internalName));
        }

        int method(String owner, String name, String descriptor, boolean isInterface) {
            int nameAndType = add(12, text(name), text(descriptor));
            return add(isInterface ? 11 : 10, type(owner), nameAndType);
        }

        private int add(Object... constant) {
            List<Object> key = List.of(constant);
            Integer known = indices.get(key);
            if (known == null) {
                known = indices.size() + 1;
                indices.put(key, known);
            }
            return known;
        }

        void write(DataOutputStream out) throws IOException {
            out.writeShort(indices.size() + 1);
            for (List<Object> each : indices.keySet()) {
                out.writeByte((Integer) each.get(0));
                for (Object part : each.subList(1, each.size())) {
                    if (part instanceof String text) {
                        out.writeUTF(text);
                    } else {
                        out.writeShort((Integer) part);
                    }
                }
            }
        }
    }
}
