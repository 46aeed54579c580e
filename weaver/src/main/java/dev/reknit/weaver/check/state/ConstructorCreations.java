package dev.reknit.weaver.check.state;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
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

/**
 * Finds the saved fields that a constructor sets directly to the result of {@code new}, and tells from that whether a
 * field {@linkplain #isAlwaysSet always has a value}. The visitor reads one constructor, and looks for a constructor
 * call that is followed by a {@code putfield}.
 */
final class ConstructorCreations extends MethodVisitor {
    private final ClassModel type;
    private final List<Creation> found;
    /** The class of the object that was just constructed; cleared by any other call, variable, field or null. */
    private @Nullable String created;

    /** The targets that a jump has named, and that are still ahead. While there is one, the code may be skipped. */
    private final Set<Label> pendingJumpTargets = new HashSet<>();

    /**
     * Whether branches have joined since the last call. They do in {@code x = flag ? null : new Foo()}, where the
     * creation is conditional. In {@code x = new Foo(flag ? 1 : 2)}, they join before the call, and it is not.
     */
    private boolean hasJoinedSinceCall;

    /** A field, and the internal name of the class of its new object; conditional if a branch may skip the creation. */
    record Creation(String field, String created, boolean isConditional) {}

    private ConstructorCreations(ClassModel type, List<Creation> found) {
        super(OpenedClassReader.ASM_API);
        this.type = type;
        this.found = found;
    }

    /** Returns the creations of all constructors of a class. */
    static List<Creation> of(ClassModel type, ClassIndex index) {
        return of(type, index, /* skippedConstructor= */ null);
    }

    private static List<Creation> of(ClassModel type, ClassIndex index, @Nullable String skippedConstructor) {
        List<Creation> found = new ArrayList<>();
        CodeUses.read(
                index,
                type.name(),
                method -> method.startsWith("<init>") && !method.equals(skippedConstructor)
                        ? new ConstructorCreations(type, found)
                        : null);
        return found;
    }

    /** Returns whether every object of a class has a value in a field, as far as the code of that class shows. */
    static boolean isAlwaysSet(ClassModel type, String field, ClassIndex index) {
        // A copy constructor is ignored, since it needs an object that another constructor has created.
        String copyConstructor = "<init>(L" + type.name() + ";)V";
        List<MethodModel> methods = withMethodBodies(type, index).methods().stream()
                .filter(each -> !copyConstructor.equals(each.name() + each.descriptor()))
                .toList();
        long writes = methods.stream()
                .flatMap(each -> each.writes().stream())
                .filter(each -> each.field().equals(field))
                .count();
        long creations = of(type, index, copyConstructor).stream()
                .filter(each -> each.field().equals(field) && !each.isConditional())
                .count();
        boolean isEveryWriteACreation = creations == writes;
        if (type.field(field).filter(FieldModel::isFinal).isEmpty()) {
            // A constructor may omit a field that is not final, so require one creation for each constructor.
            long constructors = methods.stream()
                    .filter(each -> each.name().equals("<init>"))
                    .count();
            return isEveryWriteACreation && creations == constructors;
        }
        // Every constructor assigns a final field. A factory such as ByteBuffer.allocate counts as a creation too.
        Initializer initializer = TransientInitializers.ofSaved(type, index).get(field);
        return isEveryWriteACreation || (initializer != null && initializer.endsInJdkFactory());
    }

    /** Reads a class again, because the models of the index lack the method bodies, and so the field writes. */
    private static ClassModel withMethodBodies(ClassModel type, ClassIndex index) {
        byte[] classFile = index.read(type.name());
        return classFile == null ? type : index.whole(classFile);
    }

    @Override
    public void visitJumpInsn(int opcode, Label label) {
        pendingJumpTargets.add(label);
    }

    @Override
    public void visitLabel(Label label) {
        boolean isJumpTarget = pendingJumpTargets.remove(label);
        hasJoinedSinceCall |= isJumpTarget;
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.RETURN) {
            pendingJumpTargets.add(new Label()); // An early return skips all that follows, like a jump to nowhere.
        } else if (opcode == Opcodes.ACONST_NULL) {
            created = null;
        }
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        created = name.equals("<init>") ? owner : null;
        hasJoinedSinceCall = false;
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
            found.add(new Creation(name, created, hasJoinedSinceCall || !pendingJumpTargets.isEmpty()));
        }
        created = null;
    }
}
