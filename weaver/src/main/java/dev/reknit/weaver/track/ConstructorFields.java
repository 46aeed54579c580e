package dev.reknit.weaver.track;

import dev.reknit.runtime.encoding.ConstructorValues;
import dev.reknit.weaver.model.FieldModel;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Rewrites the assignments of saved fields in a constructor, for {@link ConstructorValues}: a {@code new Object()}
 * becomes a lock object that can be saved, and comparators and clocks are named after their field.
 */
final class ConstructorFields extends MethodVisitor {
    private static final String VALUES = Type.getInternalName(ConstructorValues.class);
    private static final List<String> COMPARATOR_AND_CLOCK_TYPES =
            List.of("Ljava/util/Comparator;", "Ljava/time/Clock;", "Ljava/time/InstantSource;");

    private final SavedClass saved;
    private final Set<String> named;

    /** Whether the last instruction has constructed a plain object. */
    private boolean isMonitor;

    /** Whether a {@code new Object} has been seen whose constructor call is still to come. */
    private boolean createsObject;

    /** Whether the current expression has passed a comparator or clock to a constructor or factory. */
    private boolean holdsNamed;

    /**
     * Creates the visitor. Whenever the visitor names a comparator or clock after a field, it adds that field to
     * {@code named}.
     */
    ConstructorFields(MethodVisitor next, SavedClass saved, Set<String> named) {
        super(OpenedClassReader.ASM_API, next);
        this.saved = saved;
        this.named = named;
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        createsObject |= opcode == Opcodes.NEW && type.equals(Names.OBJECT);
        super.visitTypeInsn(opcode, type);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        boolean constructs = name.equals("<init>");
        isMonitor = constructs && createsObject && owner.equals(Names.OBJECT);
        createsObject &= !isMonitor;
        if (constructs || opcode == Opcodes.INVOKESTATIC) {
            for (String each : COMPARATOR_AND_CLOCK_TYPES) {
                holdsNamed |= descriptor.contains(each)
                        && !owner.equals("java/util/Comparator")
                        && !owner.startsWith("java/time/");
            }
        }
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }

    @Override
    public void visitVarInsn(int opcode, int local) {
        isMonitor = false;
        super.visitVarInsn(opcode, local);
    }

    @Override
    public void visitLabel(Label label) {
        isMonitor = false;
        super.visitLabel(label);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        if (opcode == Opcodes.PUTFIELD) {
            // Clock fields are prepared even if they are not saved, because parts of the state may share an injected
            // clock.
            if (owner.equals(saved.name())
                    && descriptor.startsWith("L")
                    && (isSaved(name) || COMPARATOR_AND_CLOCK_TYPES.contains(descriptor))) {
                prepare(name, descriptor);
            }
            holdsNamed = false;
        }
        isMonitor = false;
        super.visitFieldInsn(opcode, owner, name, descriptor);
    }

    private boolean isSaved(String field) {
        for (FieldModel each : saved.fields()) {
            if (each.name().equals(field)) {
                return true;
            }
        }
        return false;
    }

    private void prepare(String field, String descriptor) {
        if (isMonitor) {
            super.visitInsn(Opcodes.POP);
            super.visitMethodInsn(Opcodes.INVOKESTATIC, VALUES, "monitor", "()Ljava/lang/Object;", false);
        } else if (holdsNamed || COMPARATOR_AND_CLOCK_TYPES.contains(descriptor)) {
            named.add(field);
            super.visitInsn(Opcodes.DUP);
            super.visitLdcInsn(Type.getObjectType(saved.name()));
            super.visitLdcInsn(field);
            super.visitMethodInsn(
                    Opcodes.INVOKESTATIC,
                    VALUES,
                    "assigned",
                    "(Ljava/lang/Object;Ljava/lang/Class;Ljava/lang/String;)V",
                    false);
        }
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(named.isEmpty() ? maxStack : maxStack + 3, maxLocals);
    }
}
