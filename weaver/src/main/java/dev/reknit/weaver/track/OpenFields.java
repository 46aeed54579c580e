package dev.reknit.weaver.track;

import dev.reknit.runtime.state.fields.FieldRole;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.Optional;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Finds the accesses to fields that are not logged, such as public or inherited ones, in an application with durable
 * state. The object that has such a field is copied or compared when it is read from the state. But code may also have
 * obtained it along another path, such as a transient index, so these accesses need their own barriers.
 */
record OpenFields(ClassModel type, TrackedNest nest, ClassIndex index) {
    /**
     * Returns whether an instruction writes a field that is not logged, or reads a mutable value other than an array
     * from such a field.
     */
    boolean mayChangeUnlogged(int opcode, String owner, String name, String descriptor) {
        if ((opcode != Opcodes.PUTFIELD && opcode != Opcodes.GETFIELD)
                || nest.saved().isEmpty()
                || RawClassFile.isPlatform(owner)
                || nest.declaring(owner, name, descriptor) != null) {
            return false;
        }
        FieldModel field = field(owner, name).orElse(null);
        if (field == null || !State.has(field) || (FieldChoice.isPrivate(field) && nest.find(owner) == null)) {
            return false;
        }
        return opcode == Opcodes.PUTFIELD
                ? !field.isFinal()
                : FieldChoice.forTypeQueries(index).isTrackingUncertain(field);
    }

    /** Like {@link #mayChangeUnlogged}, but only for fields that the nest does not describe. */
    boolean mayChangeUnloggedOutsideNest(int opcode, String owner, String name, String descriptor) {
        return nest.declaringState(owner, name, descriptor) == null
                && mayChangeUnlogged(opcode, owner, name, descriptor);
    }

    /** Returns whether a field of another nest is state, and is not logged. */
    boolean isStateOutsideNest(String owner, String name, String descriptor) {
        return !RawClassFile.isPlatform(owner)
                && !owner.equals(type.name())
                && nest.find(owner) == null
                && nest.declaring(owner, name, descriptor) == null
                && field(owner, name).filter(State::has).isPresent();
    }

    /**
     * Returns whether an atomic call that reads a field may be reading durable state that another call can change. The
     * parts of a woven library are left out, since calls reach them through their owner.
     */
    boolean mayReadDurableState(String owner, String name) {
        SavedClass saved = nest.saved().get(owner);
        if (RawClassFile.isPlatform(owner)
                || (saved == null && nest.find(owner) != null)
                || (index.weavesLibrary() && (saved == null || saved.allowlist() == null))) {
            return false;
        }
        FieldModel field = field(owner, name).orElse(null);
        return field != null
                && (State.has(field) || field.role() == FieldRole.TRANSIENT)
                && (saved != null || !FieldChoice.isPrivate(field))
                && !(field.isFinal() && FieldChoice.forTypeQueries(index).needsNoCopy(field.descriptor()));
    }

    /** Returns whether a field is not logged, and may be in a snapshot. */
    boolean isCopied(String owner, String name, String descriptor) {
        return !RawClassFile.isPlatform(owner)
                && nest.declaring(owner, name, descriptor) == null
                && field(owner, name).filter(State::has).isPresent();
    }

    /** Returns whether a field is transient, and its accesses get the barriers for that. A library's are state. */
    boolean isNotStored(String owner, String name) {
        return !RawClassFile.isPlatform(owner)
                && !index.weavesLibrary()
                && field(owner, name).filter(State::isNotStored).isPresent();
    }

    private Optional<FieldModel> field(String owner, String name) {
        return declarer(owner, name).flatMap(each -> each.field(name));
    }

    private Optional<ClassModel> declarer(String owner, String name) {
        Optional<ClassModel> named = owner.equals(type.name()) ? Optional.of(type) : index.find(owner);
        return named.stream()
                .flatMap(each -> index.withSuperclasses(each).stream())
                .filter(each -> each.field(name).isPresent())
                .findFirst();
    }
}
