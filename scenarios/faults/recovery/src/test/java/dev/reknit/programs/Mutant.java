package dev.reknit.programs;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Reloads the runtime and the program runner with a defect in one class file, so that shipped code needs no switches
 * for defects.
 */
final class Mutant extends ClassLoader {
    private static final String OWN = "dev.reknit.";

    private final Defect defect;

    /**
     * A defect that omits calls of a method, which then yield null, 0 or a given value.
     *
     * @param type the simple name of the calling class; several are separated by {@code |}
     * @param method the calling method, or empty for all
     * @param called the name of the omitted method, or several
     * @param instead the substitute result, if it is a number or a boolean
     */
    record Defect(String name, String type, String method, String called, int instead) {
        Defect(String name, String type, String method, String called) {
            this(name, type, method, called, 0);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    Mutant(Defect defect) {
        super(Mutant.class.getClassLoader());
        this.defect = defect;
    }

    /** Runs a task whose class is loaded by this loader, and rethrows its exception. */
    void run(Class<? extends Runnable> task) throws ReflectiveOperationException {
        var constructor = loadClass(task.getName()).getDeclaredConstructor();
        constructor.setAccessible(true);
        ((Runnable) constructor.newInstance()).run();
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = name.startsWith(OWN) ? findLoadedClass(name) : null;
            return loaded != null ? loaded : name.startsWith(OWN) ? define(name) : super.loadClass(name, resolve);
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] classFile = in.readAllBytes();
            byte[] defined = name.matches(".*\\.(" + defect.type() + ")") ? changed(classFile) : classFile;
            return defineClass(name, defined, 0, defined.length);
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private byte[] changed(byte[] classFile) {
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        int[] places = {0};
        new ClassReader(classFile)
                .accept(
                        new ClassVisitor(Opcodes.ASM9, writer) {
                            @Override
                            public MethodVisitor visitMethod(
                                    int access, String name, String descriptor, String signature, String[] exceptions) {
                                MethodVisitor code = super.visitMethod(access, name, descriptor, signature, exceptions);
                                return name.contains(defect.method()) ? without(code, places) : code;
                            }
                        },
                        0);
        if (places[0] == 0) {
            throw new IllegalStateException("there is nothing to change for " + defect);
        }
        return writer.toByteArray();
    }

    private MethodVisitor without(MethodVisitor code, int[] places) {
        return new MethodVisitor(Opcodes.ASM9, code) {
            @Override
            public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
                if (!name.matches(defect.called())) {
                    super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
                    return;
                }
                places[0]++;
                Type[] arguments = Type.getArgumentTypes(descriptor);
                for (int i = arguments.length - 1; i >= 0; i--) {
                    visitInsn(arguments[i].getSize() == 2 ? Opcodes.POP2 : Opcodes.POP);
                }
                if (opcode != Opcodes.INVOKESTATIC) {
                    visitInsn(Opcodes.POP);
                }
                switch (Type.getReturnType(descriptor).getSort()) {
                    case Type.VOID -> {}
                    case Type.LONG -> visitInsn(Opcodes.LCONST_0);
                    case Type.OBJECT, Type.ARRAY -> visitInsn(Opcodes.ACONST_NULL);
                    default -> visitInsn(Opcodes.ICONST_0 + defect.instead());
                }
            }
        };
    }
}
