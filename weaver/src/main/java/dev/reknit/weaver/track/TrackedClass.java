package dev.reknit.weaver.track;

import dev.reknit.weaver.model.FieldModel;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * A class whose instances log the changes of their fields. Each state field is either <i>logged</i>, so that a barrier
 * writes its old value to the undo log, or <i>copied</i> for the rollback because code without barriers can use it.
 * {@link FieldChoice} decides that. The <i>mark</i> is the generated field that links an instance to the change tracker
 * of the durable object that contains it.
 *
 * @param name the internal name
 * @param trackedSuperclass the internal name of the nearest tracked superclass; null if there is none
 * @param level the number of its superclasses; 1 for a class that extends {@code Object}
 * @param logged the logged fields, including final ones, in saved order
 * @param copied the copied fields
 * @param uncertain the names of the logged fields whose value may itself be an untracked object, such as an
 *     {@code Object} or a {@code List}. Reading such a field needs a barrier, so that a call can copy the value
 * @param reachingUntracked the names of the fields, logged or copied, through which code may reach an array or an
 *     untracked object at any depth. Reading such a field notifies the tracker, which must then compare that object
 * @param copiedTransients the transient fields that code without barriers can use
 */
public record TrackedClass(
        String name,
        @Nullable String trackedSuperclass,
        int level,
        List<FieldModel> logged,
        List<FieldModel> copied,
        Set<String> uncertain,
        Set<String> reachingUntracked,
        List<FieldModel> copiedTransients) {

    /**
     * Returns the logged fields that classes outside the nest can access, and need barriers for. A final field needs
     * none if its value is immutable.
     */
    List<FieldModel> fieldsOpenToOtherNests() {
        return logged.stream()
                .filter(each -> !FieldChoice.isPrivate(each))
                .filter(each -> !each.isFinal() || each.descriptor().startsWith("[") || uncertain.contains(each.name()))
                .toList();
    }

    boolean hasArrayField() {
        return Stream.concat(logged.stream(), copied.stream())
                .anyMatch(each -> each.descriptor().startsWith("["));
    }

    /** Returns the access flags that make a generated method callable by every class that can access a logged field. */
    int generatedMethodAccess() {
        boolean isOpenToSubclasses =
                fieldsOpenToOtherNests().stream().anyMatch(each -> (each.access() & Opcodes.ACC_PROTECTED) != 0);
        return Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC | (isOpenToSubclasses ? Opcodes.ACC_PROTECTED : 0);
    }

    /** Returns the logged field with a name and type, or null if there is none. */
    @Nullable
    FieldModel loggedField(String field, String descriptor) {
        return find(logged, field, descriptor);
    }

    /** Whether a field of the state has that name and type, and is written after the object is constructed. */
    boolean declaresNonFinal(String field, String descriptor) {
        FieldModel found = find(logged, field, descriptor);
        found = found == null ? find(copied, field, descriptor) : found;
        return found != null && !found.isFinal();
    }

    /** Whether a field of the state has that name and type. */
    boolean declares(String field, String descriptor) {
        return find(logged, field, descriptor) != null || find(copied, field, descriptor) != null;
    }

    /** Returns whether a state field may refer to an object that cannot report its changes. */
    boolean mayReachUntracked() {
        return !reachingUntracked.isEmpty();
    }

    private static @Nullable FieldModel find(List<FieldModel> in, String field, String descriptor) {
        for (FieldModel each : in) {
            if (each.name().equals(field) && each.descriptor().equals(descriptor)) {
                return each;
            }
        }
        return null;
    }

    /** Returns whether a logged field is not final, so that its old value may have to be logged. */
    boolean hasNonFinalLoggedField() {
        return logged.stream().anyMatch(each -> !each.isFinal());
    }

    /** Whether there is a field that may be written after the object is constructed. */
    boolean hasNonFinalField() {
        return hasNonFinalLoggedField() || copied.stream().anyMatch(each -> !each.isFinal());
    }

    /**
     * Returns the bit that stands for a logged non-final field. The fields that other nests can write come first,
     * because a later build knows only of those that they are logged. Beyond 32 fields, the bits repeat.
     */
    int bitOf(FieldModel field) {
        int before = 0;
        boolean isPassed = false;
        for (FieldModel each : logged) {
            isPassed |= each.name().equals(field.name());
            boolean isEarlier = FieldChoice.isPrivate(each) == FieldChoice.isPrivate(field)
                    ? !isPassed
                    : FieldChoice.isPrivate(field);
            before += isEarlier && !each.isFinal() ? 1 : 0;
        }
        return 1 << before;
    }
}
