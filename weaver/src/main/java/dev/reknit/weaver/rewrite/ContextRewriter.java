package dev.reknit.weaver.rewrite;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.ContextFields;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MemberReference;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.select.ClassPlan;
import java.util.List;
import java.util.Optional;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.FieldVisitor;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Makes a class declare its {@link ContextFields} to the runtime: its own where it assigns them, and those of other
 * classes at the start of its initializer.
 *
 * @param foreign the values of other classes
 */
public record ContextRewriter(ClassModel type, List<MemberReference> foreign, ClassIndex index) {
    private static final String INITIALIZER = "<clinit>";
    private static final String LINKAGE_ERROR = "java/lang/LinkageError";

    /** Returns the rewriter of a class; null if the class needs none. */
    public static @Nullable ContextRewriter of(ClassPlan plan, byte[] classFile, ClassIndex index) {
        ClassModel type = plan.type();
        ContextFields fields = index.contextFields();
        boolean hasTenant = type.fields().stream().anyMatch(ContextFields::isTenant);
        if (hasTenant || !plan.isEmpty()) {
            fields.noteApplication(type.name());
        }
        RawClassFile raw = new RawClassFile(classFile);
        List<MemberReference> foreign = fields.foreignValues(raw, !plan.isEmpty());
        boolean hasValues = !foreign.isEmpty() || type.fields().stream().anyMatch(ContextFields::isCarried);
        return (hasTenant || (hasValues && fields.covers(type.name()))) && !raw.hasTextBeginning(ContextFields.HOOKS)
                ? new ContextRewriter(type, foreign, index)
                : null;
    }

    /** Returns the rewritten class file. */
    public byte[] rewrite(byte[] classFile) {
        ClassReader reader = OpenedClassReader.of(classFile);
        ClassWriter writer = new ClassWriter(reader, 0);
        reader.accept(new Members(writer), 0);
        return writer.toByteArray();
    }

    /** Returns a visitor to put before {@code next}. It collects a whole class, and passes it on rewritten. */
    public ClassVisitor before(ClassVisitor next) {
        ClassWriter collected = new ClassWriter(0);
        return new ClassVisitor(OpenedClassReader.ASM_API, collected) {
            @Override
            public void visitEnd() {
                OpenedClassReader.of(rewrite(collected.toByteArray())).accept(next, 0);
            }
        };
    }

    private final class Members extends ClassVisitor {
        private boolean hasInitializer;
        private boolean hasSerialVersion;

        Members(ClassVisitor next) {
            super(OpenedClassReader.ASM_API, next);
        }

        @Override
        public @Nullable FieldVisitor visitField(
                int access, String name, String descriptor, @Nullable String signature, @Nullable Object value) {
            hasSerialVersion |= name.equals("serialVersionUID");
            return super.visitField(access, name, descriptor, signature, value);
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String name, String descriptor, @Nullable String signature, String @Nullable [] thrown) {
            hasInitializer |= name.equals(INITIALIZER);
            return new Code(super.visitMethod(access, name, descriptor, signature, thrown), name.equals(INITIALIZER));
        }

        @Override
        public void visitEnd() {
            if (!hasInitializer && !foreign.isEmpty()) {
                Long serialVersion = hasSerialVersion ? null : SerialVersion.toState(type, index);
                if (serialVersion != null) { // An initializer would change the default.
                    int access = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_FINAL | Opcodes.ACC_SYNTHETIC;
                    var _ = visitField(access, "serialVersionUID", "J", null, serialVersion);
                }
                MethodVisitor code = visitMethod(Opcodes.ACC_STATIC, INITIALIZER, "()V", null, null);
                code.visitCode();
                code.visitInsn(Opcodes.RETURN);
                code.visitMaxs(0, 0);
                code.visitEnd();
            }
            super.visitEnd();
        }
    }

    private final class Code extends MethodVisitor {
        private final boolean isInitializer;
        private int extraStack;

        Code(@Nullable MethodVisitor next, boolean isInitializer) {
            super(OpenedClassReader.ASM_API, next);
            this.isInitializer = isInitializer;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            if (isInitializer) {
                foreign.forEach(this::declareForeign);
            }
        }

        /** The library may be an optional dependency, so its absence is ignored. */
        private void declareForeign(MemberReference value) {
            Label start = new Label();
            Label missing = new Label();
            Label end = new Label();
            super.visitTryCatchBlock(start, missing, missing, LINKAGE_ERROR);
            super.visitLabel(start);
            super.visitFieldInsn(Opcodes.GETSTATIC, value.owner(), value.name(), value.descriptor());
            carry();
            super.visitJumpInsn(Opcodes.GOTO, end);
            super.visitLabel(missing);
            super.visitFrame(Opcodes.F_SAME1, 0, null, 1, new Object[] {LINKAGE_ERROR});
            super.visitInsn(Opcodes.POP);
            super.visitLabel(end);
            super.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
            super.visitInsn(Opcodes.NOP); // The original code may begin with a frame.
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            Optional<FieldModel> own =
                    opcode == Opcodes.PUTSTATIC && owner.equals(type.name()) ? type.field(name) : Optional.empty();
            if (own.filter(ContextFields::isCarried).isPresent()) {
                super.visitInsn(Opcodes.DUP);
                carry();
            } else if (own.filter(ContextFields::holdsTenant).isPresent()) {
                super.visitInsn(Opcodes.DUP);
                super.visitLdcInsn(type.binaryName());
                callHook("tenant", "(Ljava/lang/Object;Ljava/lang/String;)V");
            }
            super.visitFieldInsn(opcode, owner, name, descriptor);
        }

        private void carry() {
            callHook("carry", "(" + ContextFields.SCOPED_VALUE + ")V");
        }

        private void callHook(String name, String descriptor) {
            super.visitMethodInsn(Opcodes.INVOKESTATIC, ContextFields.HOOKS, name, descriptor, false);
            extraStack = 2;
        }

        @Override
        public void visitMaxs(int maxStack, int maxLocals) {
            super.visitMaxs(maxStack + extraStack, maxLocals);
        }
    }
}
