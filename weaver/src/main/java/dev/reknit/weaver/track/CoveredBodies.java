package dev.reknit.weaver.track;

import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.Set;
import java.util.stream.Collectors;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/** Shows the bodies with barriers to coverage tools and debuggers, which skip synthetic methods. */
public final class CoveredBodies extends ClassVisitor {
    private final Set<String> bodies;

    private CoveredBodies(ClassVisitor next, ClassModel original) {
        super(OpenedClassReader.ASM_API, next);
        bodies = original.methods().stream()
                .filter(CoveredBodies::isMeasured)
                .map(each -> Names.scoped(each.name()) + Names.scopedDescriptor(each.descriptor()))
                .collect(Collectors.toSet());
    }

    /** Returns a woven class in which these bodies are ordinary private methods. */
    public static byte[] reveal(byte[] woven, ClassModel original) {
        ClassReader reader = OpenedClassReader.of(woven);
        ClassWriter writer = new ClassWriter(reader, 0);
        reader.accept(new CoveredBodies(writer, original), 0);
        return writer.toByteArray();
    }

    /** Applies JaCoCo's rule, so that the copy of a generated method is not measured either. */
    private static boolean isMeasured(MethodModel method) {
        return (!method.has(Opcodes.ACC_SYNTHETIC) || method.name().startsWith("lambda$"))
                && method.annotations().stream()
                        .noneMatch(each -> each.descriptor().matches(".*Generated[^/$]*"));
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        int flags = bodies.contains(name + descriptor) ? access & ~Opcodes.ACC_SYNTHETIC : access;
        return super.visitMethod(flags, name, descriptor, signature, exceptions);
    }
}
