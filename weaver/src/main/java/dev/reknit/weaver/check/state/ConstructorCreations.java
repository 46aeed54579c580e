package dev.reknit.weaver.check.state;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.ClassModelReader;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/** Finds the saved fields that a constructor sets directly to the result of {@code new}. */
final class ConstructorCreations extends MethodVisitor {
    private final ClassModel type;
    private final List<Creation> found;
    private @Nullable String created;
    private final Set<Label> pendingJumpTargets = new HashSet<>();
    private boolean isAfterBranch;

    /** A field, and the internal name of the class of its new object; conditional if a branch may skip the creation. */
    record Creation(String field, String created, boolean isConditional) {}

    private ConstructorCreations(ClassModel type, List<Creation> found) {
        super(OpenedClassReader.ASM_API);
        this.type = type;
        this.found = found;
    }

    /** Returns the creations of all constructors of a class. */
    static List<Creation> of(ClassModel type, ClassIndex index) {
        return of(type, index, "");
    }

    private static List<Creation> of(ClassModel type, ClassIndex index, String skipped) {
        List<Creation> found = new ArrayList<>();
        CodeUses.read(
                index,
                type.name(),
                method -> method.startsWith("<init>") && !method.equals(skipped)
                        ? new ConstructorCreations(type, found)
                        : null);
        return found;
    }

    /** Returns whether every object of a class has a value in a field, as far as the code of that class shows. */
    static boolean isAlwaysSet(ClassModel type, String field, ClassIndex index) {
        byte[] classFile = index.read(type.name());
        // A copy constructor needs an object that another constructor has created.
        String copying = "<init>(L" + type.name() + ";)V";
        List<MethodModel> methods = (classFile == null ? type : ClassModelReader.whole(classFile))
                .methods().stream()
                        .filter(each -> !copying.equals(each.name() + each.descriptor()))
                        .toList();
        long writes = methods.stream()
                .flatMap(each -> each.writes().stream())
                .filter(each -> each.field().equals(field))
                .count();
        long creations = of(type, index, copying).stream()
                .filter(each -> each.field().equals(field) && !each.isConditional())
                .count();
        if (type.field(field).filter(FieldModel::isFinal).isEmpty()) {
            return creations == writes
                    && creations
                            == methods.stream()
                                    .filter(each -> each.name().equals("<init>"))
                                    .count();
        }
        Initializer initializer = TransientInitializers.ofSaved(type, index).get(field);
        return creations == writes || (initializer != null && initializer.endsInJdk());
    }

    @Override
    public void visitJumpInsn(int opcode, Label label) {
        pendingJumpTargets.add(label);
    }

    @Override
    public void visitLabel(Label label) {
        isAfterBranch |= pendingJumpTargets.remove(label);
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.RETURN) {
            pendingJumpTargets.add(new Label()); // An early return skips all that follows.
        } else if (opcode == Opcodes.ACONST_NULL) {
            created = null;
        }
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        created = name.equals("<init>") ? owner : null;
        isAfterBranch = false;
    }

    @Override
    public void visitVarInsn(int opcode, int local) {
        created = null;
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        if (opcode == Opcodes.PUTFIELD
                && created != null
                && owner.equals(type.name())
                && type.field(name).filter(State::has).isPresent()) {
            found.add(new Creation(name, created, isAfterBranch || !pendingJumpTargets.isEmpty()));
        }
        created = null;
    }
}
