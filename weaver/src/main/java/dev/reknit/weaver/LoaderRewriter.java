package dev.reknit.weaver;

import dev.reknit.weaver.model.ClassFileException;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.rewrite.Limits;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Makes class loaders that do not delegate to their parents first (OSGi, plugin containers) load Reknit's classes from
 * the one loader that holds them, called the home. This code is prepended to each override of {@code loadClass}:
 *
 * <pre>{@code
 * if (name.startsWith("dev.reknit.")) {
 *     try {
 *         return Class.forName(name, false, home);
 *     } catch (ClassNotFoundException notReknit) {
 *     }
 * }
 * }</pre>
 *
 * It refers only to {@code java.base}, so every class loader can link it. An application class in such a package is not
 * found in the home, and falls through to the loader's own code. No member is added, so a class loader class that is
 * already loaded can be retransformed.
 */
public final class LoaderRewriter {
    private static final String CLASS_LOADER = "java/lang/ClassLoader";

    /** The class loader that holds Reknit's classes. */
    public enum Home {
        /** The bootstrap loader. */
        BOOTSTRAP,
        /** The system class loader. */
        SYSTEM
    }

    private final Home home;

    /** Creates a rewriter that makes class loaders delegate Reknit's classes to the given loader. */
    public LoaderRewriter(Home home) {
        this.home = home;
    }

    /** Whether a class file may need rewriting. A fast test without false negatives. */
    public static boolean mayConcern(byte[] classFile) {
        return new RawClassFile(classFile).mayHaveLoadClass();
    }

    /**
     * Rewrites a class loader.
     *
     * @param index finds its superclasses
     * @return the new class file; null if it is no class loader or does not override {@code loadClass}
     * @throws ClassFileException if the class file cannot be read, or becomes too large
     */
    public byte @Nullable [] rewrite(byte[] classFile, ClassIndex index) {
        try {
            return rewriteIfLoader(classFile, index);
        } catch (RuntimeException | Error failure) {
            throw ClassFileException.of(failure);
        }
    }

    private byte @Nullable [] rewriteIfLoader(byte[] classFile, ClassIndex index) {
        ClassReader reader = OpenedClassReader.of(classFile);
        String parent = reader.getSuperName();
        if (parent == null || !index.isSubtype(parent, CLASS_LOADER).orElse(false)) {
            return null;
        }
        ClassWriter writer = new ClassWriter(reader, 0);
        Overrides overrides = new Overrides(writer);
        reader.accept(overrides, 0);
        return overrides.found ? writer.toByteArray() : null;
    }

    private final class Overrides extends ClassVisitor {
        private boolean hasFrames;
        private boolean found;

        Overrides(ClassVisitor next) {
            super(OpenedClassReader.ASM_API, next);
        }

        @Override
        public void visit(
                int version,
                int access,
                String name,
                @Nullable String signature,
                @Nullable String superName,
                String @Nullable [] interfaces) {
            hasFrames = (version & 0xFFFF) >= Opcodes.V1_6;
            super.visit(version, access, name, signature, superName, interfaces);
        }

        @Override
        public @Nullable MethodVisitor visitMethod(
                int access,
                String name,
                String descriptor,
                @Nullable String signature,
                String @Nullable [] exceptions) {
            MethodVisitor next = super.visitMethod(access, name, descriptor, signature, exceptions);
            boolean overrides = name.equals("loadClass")
                    && (descriptor.equals("(Ljava/lang/String;)Ljava/lang/Class;")
                            || descriptor.equals("(Ljava/lang/String;Z)Ljava/lang/Class;"))
                    && (access & (Opcodes.ACC_STATIC | Opcodes.ACC_ABSTRACT | Opcodes.ACC_NATIVE)) == 0;
            found |= overrides;
            return overrides ? new AskHomeFirst(new Limits(next), hasFrames) : next;
        }
    }

    private final class AskHomeFirst extends MethodVisitor {
        /** The stack slots for the arguments of {@code Class.forName}. */
        private static final int STACK = 3;

        private final boolean hasFrames;

        AskHomeFirst(MethodVisitor next, boolean hasFrames) {
            super(OpenedClassReader.ASM_API, next);
            this.hasFrames = hasFrames;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            Label tryStart = new Label();
            Label tryEnd = new Label();
            Label handler = new Label();
            Label originalCode = new Label();
            super.visitTryCatchBlock(tryStart, tryEnd, handler, "java/lang/ClassNotFoundException");
            super.visitVarInsn(Opcodes.ALOAD, 1);
            super.visitLdcInsn("dev.reknit.");
            super.visitMethodInsn(
                    Opcodes.INVOKEVIRTUAL, "java/lang/String", "startsWith", "(Ljava/lang/String;)Z", false);
            super.visitJumpInsn(Opcodes.IFEQ, originalCode);
            skipIfThisIsHome(originalCode);
            super.visitLabel(tryStart);
            super.visitVarInsn(Opcodes.ALOAD, 1);
            super.visitInsn(Opcodes.ICONST_0);
            pushHome();
            super.visitMethodInsn(
                    Opcodes.INVOKESTATIC,
                    "java/lang/Class",
                    "forName",
                    "(Ljava/lang/String;ZLjava/lang/ClassLoader;)Ljava/lang/Class;",
                    false);
            super.visitLabel(tryEnd);
            super.visitInsn(Opcodes.ARETURN);
            super.visitLabel(handler);
            frame(Opcodes.F_SAME1, "java/lang/ClassNotFoundException");
            super.visitInsn(Opcodes.POP);
            super.visitLabel(originalCode);
            frame(Opcodes.F_SAME);
            // separates this stack map frame from a frame at the start of the original code
            super.visitInsn(Opcodes.NOP);
        }

        @Override
        public void visitMaxs(int maxStack, int maxLocals) {
            super.visitMaxs(Math.max(maxStack, STACK), maxLocals);
        }

        /**
         * Emits a jump past the delegation for the loader that holds Reknit's classes, which would otherwise delegate
         * to itself endlessly.
         */
        private void skipIfThisIsHome(Label originalCode) {
            if (home == Home.SYSTEM) {
                super.visitVarInsn(Opcodes.ALOAD, 0);
                pushHome();
                super.visitJumpInsn(Opcodes.IF_ACMPEQ, originalCode);
            }
        }

        private void pushHome() {
            switch (home) {
                case BOOTSTRAP -> super.visitInsn(Opcodes.ACONST_NULL);
                case SYSTEM ->
                    super.visitMethodInsn(
                            Opcodes.INVOKESTATIC,
                            CLASS_LOADER,
                            "getSystemClassLoader",
                            "()Ljava/lang/ClassLoader;",
                            false);
            }
        }

        private void frame(int kind, Object... stack) {
            if (hasFrames) {
                super.visitFrame(kind, 0, null, stack.length, stack);
            }
        }
    }
}
