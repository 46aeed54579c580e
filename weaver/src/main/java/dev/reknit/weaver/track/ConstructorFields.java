package dev.reknit.weaver.track;

import dev.reknit.runtime.encoding.types.ConstructorValues;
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
 * becomes a lock object that can be saved, and comparators and clocks are <i>named</i> after their field. The code of
 * such a value, often a lambda, cannot be saved. So the runtime saves the name of the field, and takes the value from
 * that field's initializer at recovery.
 */
final class ConstructorFields extends MethodVisitor {
    private static final String VALUES = Type.getInternalName(ConstructorValues.class);
    private static final List<String> COMPARATOR_AND_CLOCK_TYPES =
            List.of("Ljava/util/Comparator;", "Ljava/time/Clock;", "Ljava/time/InstantSource;");

    private final SavedClass saved;
    private final Set<String> namedFields;

    /** Whether the last instruction has constructed a plain object. */
    private boolean followsNewObject;

    /** Whether a {@code new Object} has been seen whose constructor call is still to come. */
    private boolean isObjectPending;

    /** Whether the current expression has passed a comparator or clock to a constructor or factory. */
    private boolean mayHoldComparatorOrClock;

    /**
     * Creates the visitor. Whenever the visitor names a comparator or clock after a field, it adds that field to
     * {@code namedFields}.
     */
    ConstructorFields(MethodVisitor next, SavedClass saved, Set<String> namedFields) {
        super(OpenedClassReader.ASM_API, next);
        this.saved = saved;
        this.namedFields = namedFields;
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        isObjectPending |= opcode == Opcodes.NEW && type.equals(Names.OBJECT);
        super.visitTypeInsn(opcode, type);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        boolean constructs = name.equals("<init>");
        followsNewObject = constructs && isObjectPending && owner.equals(Names.OBJECT);
        if (followsNewObject) {
            isObjectPending = false;
        }
        if (constructs || opcode == Opcodes.INVOKESTATIC) {
            // Comparator and java.time only derive such values, and a field of their types is named anyway.
            boolean mayBuildContainer = !owner.equals("java/util/Comparator") && !owner.startsWith("java/time/");
            for (String each : COMPARATOR_AND_CLOCK_TYPES) {
                mayHoldComparatorOrClock |= mayBuildContainer && descriptor.contains(each);
            }
        }
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }

    @Override
    public void visitVarInsn(int opcode, int local) {
        followsNewObject = false;
        super.visitVarInsn(opcode, local);
    }

    @Override
    public void visitLabel(Label label) {
        followsNewObject = false;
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
            mayHoldComparatorOrClock = false;
        }
        followsNewObject = false;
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

    /** Replaces or reports the value on top of the stack, which a field is about to get. */
    private void prepare(String field, String descriptor) {
        if (followsNewObject) {
            super.visitInsn(Opcodes.POP);
            super.visitMethodInsn(Opcodes.INVOKESTATIC, VALUES, "monitor", "()Ljava/lang/Object;", false);
        } else if (mayHoldComparatorOrClock || COMPARATOR_AND_CLOCK_TYPES.contains(descriptor)) {
            namedFields.add(field);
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
        super.visitMaxs(namedFields.isEmpty() ? maxStack : maxStack + 3, maxLocals);
    }
}
