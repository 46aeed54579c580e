package dev.reknit.weaver.check.state;

import dev.reknit.runtime.encoding.types.Remedies;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.FieldModel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Finds the fields of a durable class with which every call would throw, even if the class logs calls: those that it
 * sets to a JDK object that cannot be rolled back, such as a {@code SecureRandom}.
 *
 * <p>Other fields of such a type can work by replay, and only get the warning that the class logs calls: a field that is
 * null between calls, an argument, which may be an injected bean, and a field of a part, which a call need not copy.
 */
public final class UncapturableFields {
    private UncapturableFields() {}

    /** Returns a sentence with a remedy for each such field of a durable class and its superclasses. */
    public static List<String> of(Subject durable) {
        List<String> found = new ArrayList<>();
        for (ClassModel type : durable.index().withSuperclasses(durable.type())) {
            for (FieldModel each : type.fields()) {
                Type declared = Type.getType(each.descriptor());
                if (State.has(each)
                        && declared.getSort() == Type.OBJECT
                        && JdkTypes.isUncapturable(declared.getInternalName())
                        && staysSet(durable, type, each)) {
                    String field = type.simpleName() + "." + each.name();
                    found.add(field + " is a " + Display.dotted(declared.getInternalName())
                            + ", which can be neither rolled back nor saved; " + Remedies.UNCAPTURABLE
                            + ", make " + field + " @Ephemeral");
                }
            }
        }
        return found;
    }

    /** Returns whether a class assigns an object of its own to a field, and never resets the field to null. */
    private static boolean staysSet(Subject durable, ClassModel type, FieldModel field) {
        Set<String> clearing = new HashSet<>();
        CodeUses.read(durable.index(), type.name(), method -> new NullStores(field, () -> clearing.add(method)));
        return clearing.stream().allMatch(each -> each.startsWith("<init>"))
                && type.methods().stream()
                        .filter(each -> !clearing.contains(each.name() + each.descriptor()))
                        .flatMap(each -> each.writes().stream())
                        .anyMatch(each -> each.field().equals(field.name()) && !each.isGiven());
    }

    /** Reports each assignment of the constant null to a field. */
    private static final class NullStores extends MethodVisitor {
        private final FieldModel field;
        private final Runnable found;
        private boolean isNull;

        NullStores(FieldModel field, Runnable found) {
            super(OpenedClassReader.ASM_API);
            this.field = field;
            this.found = found;
        }

        @Override
        public void visitInsn(int opcode) {
            isNull = opcode == Opcodes.ACONST_NULL;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            isNull = false;
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (isNull && opcode == Opcodes.PUTFIELD && name.equals(field.name())) {
                found.run();
            }
            isNull = false;
        }
    }
}
