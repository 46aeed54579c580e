package dev.reknit.weaver.select;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes Kotlin's inline functions. Callers in the same module bypass the woven code, and the compiler cannot
 * inline the woven code into other modules.
 *
 * <p>An inline function sets a marker variable for debuggers before its first line. In contrast, the markers of
 * functions that were inlined into a method come after the line of their call.
 */
final class InlineFunctions {
    private InlineFunctions() {}

    static boolean contain(ClassModel type, MethodModel method, ClassIndex index) {
        if (type.annotation("Lkotlin/Metadata;").isEmpty()) {
            return false;
        }
        // A suspend function with a state machine has a second copy for inlining.
        if (type.method(method.name() + "$$forInline", method.descriptor()).isPresent()) {
            return true;
        }
        byte[] classFile = index.read(type.name());
        if (classFile == null) {
            return false;
        }
        Marker marker = new Marker();
        ClassVisitor search = new ClassVisitor(OpenedClassReader.ASM_API) {
            @Override
            public @Nullable MethodVisitor visitMethod(
                    int access,
                    String name,
                    String descriptor,
                    @Nullable String signature,
                    String @Nullable [] thrown) {
                return name.equals(method.name()) && descriptor.equals(method.descriptor()) ? marker : null;
            }
        };
        OpenedClassReader.of(classFile).accept(search, ClassReader.SKIP_FRAMES);
        return marker.found;
    }

    private static final class Marker extends MethodVisitor {
        private boolean hasLine;
        private int slot = -1;
        private boolean found;

        Marker() {
            super(OpenedClassReader.ASM_API);
        }

        @Override
        public void visitLineNumber(int line, Label start) {
            hasLine = true;
        }

        @Override
        public void visitVarInsn(int opcode, int variable) {
            if (opcode == Opcodes.ISTORE && !hasLine) {
                slot = variable;
            }
        }

        @Override
        public void visitLocalVariable(
                String name, String descriptor, @Nullable String signature, Label start, Label end, int variable) {
            found |= hasLine && variable == slot && name.startsWith("$i$f$");
        }
    }
}
