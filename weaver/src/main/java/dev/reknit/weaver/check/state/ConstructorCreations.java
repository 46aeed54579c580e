package dev.reknit.weaver.check.state;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import java.util.ArrayList;
import java.util.List;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/** Finds the saved fields that a constructor sets directly to the result of {@code new}. */
final class ConstructorCreations extends MethodVisitor {
    private final ClassModel type;
    private final List<Creation> found;
    private @Nullable String created;

    /** A field, and the internal name of the class of its new object. */
    record Creation(String field, String created) {}

    private ConstructorCreations(ClassModel type, List<Creation> found) {
        super(OpenedClassReader.ASM_API);
        this.type = type;
        this.found = found;
    }

    /** Returns the creations of all constructors of a class. */
    static List<Creation> of(ClassModel type, ClassIndex index) {
        List<Creation> found = new ArrayList<>();
        CodeUses.read(
                index,
                type.name(),
                method -> method.startsWith("<init>") ? new ConstructorCreations(type, found) : null);
        return found;
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        created = name.equals("<init>") ? owner : null;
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
            found.add(new Creation(name, created));
        }
        created = null;
    }
}
