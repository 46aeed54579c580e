package dev.reknit.weaver.track;

import dev.reknit.weaver.model.Marks;
import java.lang.invoke.CallSite;
import java.lang.invoke.ConstantCallSite;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Set;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Writes the method that replaces {@code Set.copyOf} or {@code Map.copyOf} in the constructors of a record. Clients
 * without Reknit may use the record too. So the method looks the runtime up by name, once, and neither the module
 * system nor a tool such as {@code jdeps} sees a dependency. A call site holds the result, because mappers expect the
 * fields of a record to be its components. Its bootstrap method is:
 *
 * <pre>{@code
 * MethodHandle copy;
 * try {
 *     copy = publicLookup().findStatic(Class.forName(HOOKS, false, loader), name, type);
 * } catch (ReflectiveOperationException absent) {
 *     copy = publicLookup().findStatic(type.returnType(), name, type);
 * }
 * return new ConstantCallSite(copy);
 * }</pre>
 */
final class OrderedCopy {
    private static final int ACCESS = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
    private static final String SITE = Type.getInternalName(ConstantCallSite.class);
    private static final String LINK = Marks.COPY_OF + "$link";
    private static final String LINK_TYPE = MethodType.methodType(
                    CallSite.class, MethodHandles.Lookup.class, String.class, MethodType.class)
            .descriptorString();

    private OrderedCopy() {}

    /** Adds a method to a record for each descriptor of a {@code copyOf} method that it calls. */
    static void write(ClassVisitor to, String record, Set<String> descriptors) {
        Handle link = new Handle(Opcodes.H_INVOKESTATIC, record, LINK, LINK_TYPE, false);
        for (String each : descriptors) {
            MethodVisitor code = to.visitMethod(ACCESS, Marks.COPY_OF, each, null, null);
            code.visitCode();
            code.visitVarInsn(Opcodes.ALOAD, 0);
            code.visitInvokeDynamicInsn("copyOf", each, link);
            code.visitInsn(Opcodes.ARETURN);
            code.visitMaxs(1, 1);
            code.visitEnd();
        }
        writeLink(to.visitMethod(ACCESS, LINK, LINK_TYPE, null, null), record);
    }

    private static void writeLink(MethodVisitor code, String record) {
        Label start = new Label();
        Label absent = new Label();
        String failure = Type.getInternalName(ReflectiveOperationException.class);
        code.visitCode();
        code.visitTryCatchBlock(start, absent, absent, failure);
        code.visitLabel(start);
        beginSite(code);
        code.visitLdcInsn(Marks.WORKFLOW_HOOKS.replace('/', '.'));
        code.visitInsn(Opcodes.ICONST_0);
        code.visitLdcInsn(Type.getObjectType(record));
        call(code, Opcodes.INVOKEVIRTUAL, Class.class, "getClassLoader");
        call(code, Opcodes.INVOKESTATIC, Class.class, "forName", String.class, boolean.class, ClassLoader.class);
        returnSite(code);
        code.visitLabel(absent);
        code.visitFrame(Opcodes.F_SAME1, 0, null, 1, new Object[] {failure});
        code.visitInsn(Opcodes.POP);
        beginSite(code);
        code.visitVarInsn(Opcodes.ALOAD, 2);
        call(code, Opcodes.INVOKEVIRTUAL, MethodType.class, "returnType");
        returnSite(code);
        code.visitMaxs(6, 3);
        code.visitEnd();
    }

    private static void beginSite(MethodVisitor code) {
        code.visitTypeInsn(Opcodes.NEW, SITE);
        code.visitInsn(Opcodes.DUP);
        call(code, Opcodes.INVOKESTATIC, MethodHandles.class, "publicLookup");
    }

    /** Completes the call site with the method of the class on the stack. */
    private static void returnSite(MethodVisitor code) {
        code.visitVarInsn(Opcodes.ALOAD, 1);
        code.visitVarInsn(Opcodes.ALOAD, 2);
        Class<?>[] parameters = {Class.class, String.class, MethodType.class};
        call(code, Opcodes.INVOKEVIRTUAL, MethodHandles.Lookup.class, "findStatic", parameters);
        code.visitMethodInsn(Opcodes.INVOKESPECIAL, SITE, "<init>", "(Ljava/lang/invoke/MethodHandle;)V", false);
        code.visitInsn(Opcodes.ARETURN);
    }

    private static void call(MethodVisitor code, int opcode, Class<?> owner, String name, Class<?>... parameters) {
        try {
            String descriptor = Type.getMethodDescriptor(owner.getMethod(name, parameters));
            code.visitMethodInsn(opcode, Type.getInternalName(owner), name, descriptor, false);
        } catch (NoSuchMethodException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
