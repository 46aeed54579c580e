package dev.reknit.weaver.rewrite;

import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Generates the bytecode that wrappers have in common: loading and boxing a method's parameters, and stack map frames.
 * The wrapper's own local variables come after the parameters, in the order in which they are declared.
 */
final class Emitter {
    /** The maximum number of stack slots below the parameter array in a call into the runtime. */
    private static final int PASSED_STACK = 6;

    /** The stack slots needed to fill the array: two references to it, an index, and a two-slot value. */
    private static final int ARRAY_STACK = 5;

    private final MethodVisitor code;
    private final String owner;
    private final boolean isInterface;
    private final boolean hasFrames;
    private final boolean hasClassConstants;
    private final boolean isFinal;
    private final MethodModel method;
    private final Type[] parameters;
    /** The frame types of the receiver and the parameters, with which every frame begins. */
    private final List<Object> parameterFrame = new ArrayList<>();

    private int nextLocal;

    /**
     * Creates an emitter. Class files before version 50 have no stack map frames, and those before version 49 have no
     * class constants.
     */
    Emitter(MethodVisitor code, ClassModel type, MethodModel method) {
        int version = type.version();
        this.code = code;
        this.owner = type.name();
        this.isInterface = type.isInterface();
        this.isFinal = (type.access() & Opcodes.ACC_FINAL) != 0;
        this.hasFrames = version >= Opcodes.V1_6;
        this.hasClassConstants = version >= Opcodes.V1_5;
        this.method = method;
        this.parameters = method.parameters();
        if (!method.isStatic()) {
            parameterFrame.add(this.owner);
            nextLocal = 1;
        }
        for (Type each : parameters) {
            parameterFrame.add(frameType(each));
            nextLocal += each.getSize();
        }
    }

    MethodVisitor code() {
        return code;
    }

    Type result() {
        return method.result();
    }

    /** Declares a local variable of {@code size} slots, and returns its index. */
    int local(int size) {
        int local = nextLocal;
        nextLocal += size;
        return local;
    }

    /**
     * Emits a stack map frame whose locals are the parameters followed by the given locals, and whose stack is the
     * given stack.
     */
    void frame(List<Object> locals, Object... stack) {
        if (hasFrames) {
            List<Object> all = new ArrayList<>(parameterFrame);
            all.addAll(locals);
            code.visitFrame(Opcodes.F_NEW, all.size(), all.toArray(), stack.length, stack);
        }
    }

    /**
     * Sets the maximum stack size and locals. The stack holds either all parameters plus an undo log, or the runtime's
     * arguments (gate, run, policy chain, tickets, outcome, receiver) plus the slots to fill the parameter array.
     */
    void visitMaxs() {
        int arguments = Type.getArgumentsAndReturnSizes(method.descriptor()) >> 2;
        code.visitMaxs(Math.max(arguments + 1, PASSED_STACK + ARRAY_STACK), nextLocal);
    }

    /** Loads the receiver and an array of the parameters, and then calls a method of the runtime. */
    void callWithReceiverAndArguments(String type, String name, String descriptor) {
        loadSelf();
        loadParameterArray();
        callRuntime(type, name, descriptor);
    }

    /** Calls a method of the same class and descriptor, passing on the parameters. */
    void callWithParameters(String name) {
        callOwn(name, method.descriptor(), /* log= */ -1);
    }

    /** Calls the body that writes an undo log, passing the log and the parameters. */
    void callWithLog(LoggingBody body, int log) {
        callOwn(body.name(), body.descriptor(), log);
    }

    /** Passes the local variable {@code log} before the parameters, unless it is negative. */
    private void callOwn(String name, String descriptor, int log) {
        int local = 0;
        if (!method.isStatic()) {
            code.visitVarInsn(Opcodes.ALOAD, local++);
        }
        if (log >= 0) {
            code.visitVarInsn(Opcodes.ALOAD, log);
        }
        for (Type each : parameters) {
            code.visitVarInsn(each.getOpcode(Opcodes.ILOAD), local);
            local += each.getSize();
        }
        int opcode = method.isStatic() ? Opcodes.INVOKESTATIC : Opcodes.INVOKESPECIAL;
        code.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }

    /** Whether the method is static, or its class is final so that the receiver is always of exactly that class. */
    boolean isOfOwner() {
        return method.isStatic() || isFinal;
    }

    /** Whether the owner is a class, not an interface, and its class file version allows class literals. */
    boolean canNameOwner() {
        return hasClassConstants && !isInterface;
    }

    /** Loads the object, or null in a static method. */
    void loadSelf() {
        if (method.isStatic()) {
            code.visitInsn(Opcodes.ACONST_NULL);
        } else {
            code.visitVarInsn(Opcodes.ALOAD, 0);
        }
    }

    /** Loads the key argument, or null if no parameter is marked as the key. */
    void loadKey() {
        if (method.keys().isEmpty()) {
            code.visitInsn(Opcodes.ACONST_NULL);
            return;
        }
        loadBoxedParameter(method.keys().get(0));
    }

    /** Loads a parameter, boxed if it is a primitive. */
    void loadBoxedParameter(int index) {
        int local = method.isStatic() ? 0 : 1;
        for (int i = 0; i < index; i++) {
            local += parameters[i].getSize();
        }
        code.visitVarInsn(parameters[index].getOpcode(Opcodes.ILOAD), local);
        box(parameters[index]);
    }

    /** Whether any parameter has a reference type. */
    boolean hasObjects() {
        return Arrays.stream(parameters).anyMatch(each -> each.getSort() >= Type.ARRAY);
    }

    /** Loads a new array of the parameters. */
    void loadParameterArray() {
        pushInt(code, parameters.length);
        code.visitTypeInsn(Opcodes.ANEWARRAY, Names.OBJECT);
        int local = method.isStatic() ? 0 : 1;
        for (int i = 0; i < parameters.length; i++) {
            code.visitInsn(Opcodes.DUP);
            pushInt(code, i);
            code.visitVarInsn(parameters[i].getOpcode(Opcodes.ILOAD), local);
            box(parameters[i]);
            code.visitInsn(Opcodes.AASTORE);
            local += parameters[i].getSize();
        }
    }

    /** Writes all parameters to the state writer that is held in the given local variable. */
    void putParameters(int writer) {
        int local = method.isStatic() ? 0 : 1;
        for (Type each : parameters) {
            code.visitVarInsn(Opcodes.ALOAD, writer);
            code.visitVarInsn(each.getOpcode(Opcodes.ILOAD), local);
            EncodingCalls.of(each).put(code);
            local += each.getSize();
        }
    }

    /** Stores the result in a local variable; nothing for {@code void}. */
    void storeResult(int local) {
        if (result() != Type.VOID_TYPE) {
            code.visitVarInsn(result().getOpcode(Opcodes.ISTORE), local);
        }
    }

    /** Loads the result as an object; null for {@code void}. */
    void loadBoxedResult(int local) {
        if (result() == Type.VOID_TYPE) {
            code.visitInsn(Opcodes.ACONST_NULL);
        } else {
            code.visitVarInsn(result().getOpcode(Opcodes.ILOAD), local);
            box(result());
        }
    }

    /** Emits code that returns the result held in a local variable. */
    void returnResult(int local) {
        if (result() != Type.VOID_TYPE) {
            code.visitVarInsn(result().getOpcode(Opcodes.ILOAD), local);
        }
        code.visitInsn(result().getOpcode(Opcodes.IRETURN));
    }

    /** Emits code that unboxes or casts the object on the stack, and returns it as the result. */
    void returnUnboxed() {
        if (result() == Type.VOID_TYPE) {
            code.visitInsn(Opcodes.POP);
        } else if (isPrimitive(result())) {
            Boxing boxing = Boxing.of(result());
            code.visitTypeInsn(Opcodes.CHECKCAST, boxing.owner());
            code.visitMethodInsn(
                    Opcodes.INVOKEVIRTUAL, boxing.owner(), boxing.unbox(), "()" + result().getDescriptor(), false);
        } else if (!result().getInternalName().equals(Names.OBJECT)) {
            code.visitTypeInsn(Opcodes.CHECKCAST, result().getInternalName());
        }
        code.visitInsn(result().getOpcode(Opcodes.IRETURN));
    }

    /** Returns the frame type of the result; empty for {@code void}. */
    List<Object> resultFrame() {
        return result() == Type.VOID_TYPE ? List.of() : List.of(frameType(result()));
    }

    /** Calls a method of a class of the runtime. */
    void callRuntime(String runtimeClass, String name, String descriptor) {
        code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, runtimeClass, name, descriptor, false);
    }

    /** Registers a catch-all handler for a range of code. */
    void protect(Label from, Label to, Label handler) {
        code.visitTryCatchBlock(from, to, handler, null);
    }

    private void box(Type type) {
        if (isPrimitive(type)) {
            Boxing boxing = Boxing.of(type);
            String descriptor = "(" + type.getDescriptor() + ")L" + boxing.owner() + ";";
            code.visitMethodInsn(Opcodes.INVOKESTATIC, boxing.owner(), "valueOf", descriptor, false);
        }
    }

    /** Loads an int constant from 0 to {@link Short#MAX_VALUE}. */
    static void pushInt(MethodVisitor code, int value) {
        if (value <= 5) {
            code.visitInsn(Opcodes.ICONST_0 + value);
        } else if (value <= Byte.MAX_VALUE) {
            code.visitIntInsn(Opcodes.BIPUSH, value);
        } else {
            code.visitIntInsn(Opcodes.SIPUSH, value);
        }
    }

    private static boolean isPrimitive(Type type) {
        return type.getSort() < Type.ARRAY;
    }

    /** Converts a type to its representation in a stack map frame. */
    static Object frameType(Type type) {
        return switch (type.getSort()) {
            case Type.BOOLEAN, Type.CHAR, Type.BYTE, Type.SHORT, Type.INT -> Opcodes.INTEGER;
            case Type.FLOAT -> Opcodes.FLOAT;
            case Type.LONG -> Opcodes.LONG;
            case Type.DOUBLE -> Opcodes.DOUBLE;
            case Type.ARRAY -> {
                Limits.checkDimensions(type.getDimensions());
                yield type.getInternalName();
            }
            default -> type.getInternalName();
        };
    }

    /** The wrapper class of a primitive type, and its unboxing method. */
    private record Boxing(String owner, String unbox) {
        static Boxing of(Type type) {
            return switch (type.getSort()) {
                case Type.BOOLEAN -> new Boxing("java/lang/Boolean", "booleanValue");
                case Type.CHAR -> new Boxing("java/lang/Character", "charValue");
                case Type.BYTE -> new Boxing("java/lang/Byte", "byteValue");
                case Type.SHORT -> new Boxing("java/lang/Short", "shortValue");
                case Type.INT -> new Boxing("java/lang/Integer", "intValue");
                case Type.FLOAT -> new Boxing("java/lang/Float", "floatValue");
                case Type.LONG -> new Boxing("java/lang/Long", "longValue");
                default -> new Boxing("java/lang/Double", "doubleValue");
            };
        }
    }
}
