package dev.reknit.runtime.encoding.read;

import dev.reknit.Checkpointed;
import dev.reknit.Key;
import dev.reknit.runtime.encoding.Settling;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.StateReader;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Form;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.types.Difference;
import dev.reknit.runtime.encoding.types.Difference.Effect;
import dev.reknit.runtime.encoding.types.FieldDifferences;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.LibraryTypes;
import dev.reknit.runtime.encoding.types.Renames;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.TypeArguments;
import dev.reknit.runtime.state.Verification;
import java.lang.reflect.Field;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reports how the objects that a loader has read differ from the stored ones, each finding as a {@link Difference}. It
 * serves a {@link ReadRehearsal}, which runs no constructor, and a real recovery. Only the latter can compare the
 * constructed values of final fields with the stored ones. Not thread-safe.
 *
 * <p>A finding is {@code UNREAD} if a stored value does not reach the object, {@code UNSET} if a field lacks the value
 * that a constructor would give it, and {@code UNCHECKED} if only the application's code decides.
 */
public final class ReadDifferences {
    private final ObjectLoader loader;
    private final StoredGraph stored;
    private final Consumer<Difference> to;

    /** Creates an instance that passes its findings to a consumer, possibly more than once. */
    public ReadDifferences(ObjectLoader loader, Consumer<Difference> to) {
        this.loader = loader;
        this.stored = loader.stored();
        this.to = to;
    }

    /**
     * Reports the differences of the stored classes, constants and objects.
     *
     * @param isRecovery whether constructors and {@link dev.reknit.AfterRecovery} methods have run
     */
    void report(boolean isRecovery) {
        stored.classes().forEach(each -> FieldDifferences.ofClass(each, loader.types(), to));
        for (Field each : loader.constants) {
            if (!LibraryTypes.isKnown(each.getDeclaringClass())) {
                to.accept(new Difference(
                        Effect.UNCHECKED,
                        name(each),
                        "Only the name of this constant is stored, so old objects get its current value."));
            }
        }
        reportObjects(isRecovery);
    }

    /** Reports the records and the objects that are saved field by field, except those of the supported libraries. */
    private void reportObjects(boolean isRecovery) {
        Map<Class<?>, Consumer<Object>> typeArgumentChecks = new HashMap<>();
        Set<StoredClass> examined = new HashSet<>();
        for (int slot = 0; slot < stored.slots().count(); slot++) {
            Object made = stored.slots().objects[slot];
            if (made == null || !Settling.concerns(made)) {
                continue;
            }
            Consumer<Object> checkTypeArguments = typeArgumentChecks.get(made.getClass());
            if (checkTypeArguments == null) { // This is the first object of its class.
                if (!isRecovery) {
                    reportSkippedCallbacks(made.getClass());
                }
                checkTypeArguments = TypeArguments.reporter(made.getClass(), to);
                typeArgumentChecks.put(made.getClass(), checkTypeArguments);
            }
            if (!loader.isNew(slot)) { // An object that is still new is incomplete, because the load has failed.
                checkTypeArguments.accept(made);
            }
            reportAddedFields(slot, made, isRecovery, examined);
        }
    }

    private void reportSkippedCallbacks(Class<?> type) {
        if (Settling.of(type).hasCallbacks()) {
            to.accept(new Difference(Effect.UNCHECKED, type.getName(), "Its @AfterRecovery methods were not called."));
        }
    }

    /**
     * Reports the added fields of an object that is constructed, or was created from its record. Of the second kind, a
     * rehearsal examines only one object of each class, and adds that class to {@code examined}.
     */
    private void reportAddedFields(int slot, Object made, boolean isRecovery, Set<StoredClass> examined) {
        boolean isConstructed = loader.constructedSlots.get(slot);
        if (!isConstructed && !loader.isFromRecord(slot)) {
            return;
        }
        boolean isRepeat = !isConstructed && !isRecovery && !examined.add(stored.typeOf(slot));
        if (!isRepeat) {
            boolean unsetFinalFails = isRecovery || loader.types().initializesAddedFields();
            FieldDifferences.ofObject(stored.typeOf(slot), loader.types(), made, isConstructed, unsetFinalFails, to);
        }
    }

    /** Reports the differences after the real recovery of a durable class that is stored under a name. */
    public void reportRecovery(Class<?> type, String name) {
        report(/* isRecovery= */ true);
        if (!loader.collapsed.isEmpty()) {
            to.accept(new Difference(Effect.UNREAD, name, describeCollapsed(loader.collapsed)));
        }
        for (String each : loader.finals().skipped()) {
            to.accept(new Difference(
                    Effect.UNREAD,
                    each,
                    "A final field keeps an object of another class. Create the stored class in the constructor"
                            + FinalFields.OR_RECOVER));
        }
        boolean recoversFinals = type.getAnnotation(Checkpointed.class).recoverFinals();
        for (int slot : loader.constructedSlots.stream().toArray()) {
            Object holder = Objects.requireNonNull(stored.slots().objects[slot]);
            // Only an object that was stored field by field has final fields to compare, unlike a serialized form.
            if (Settling.concerns(holder) && Form.of(stored.typeOf(slot).descriptor) == null) {
                reportFinalFields(slot, holder, recoversFinals);
            }
        }
    }

    /** Reports the final fields of a constructed object whose constructed or stored value has no effect. */
    private void reportFinalFields(int slot, Object holder, boolean recoversFinals) {
        StoredClass type = stored.typeOf(slot);
        FinalFields.forEach(loader.serializer(type), type, stored.atFields(slot), loader, (field, saved, in) -> {
            if (recoversFinals) {
                reportIfArrayReplaced(field);
            } else if (!field.isAnnotationPresent(Key.class) && isLost(field, holder, saved.letter(), in)) {
                to.accept(new Difference(
                        Effect.UNREAD,
                        name(field),
                        "The constructor gives the final field another value than the stored one. Make it not final"
                                + FinalFields.OR_RECOVER));
            }
        });
    }

    /** Reports a final array that recovery has replaced instead of filling it, so that it has the stored length. */
    private void reportIfArrayReplaced(Field field) {
        if (field.getType().isArray() && loader.finals().discarded().contains(name(field))) {
            to.accept(
                    new Difference(
                            Effect.UNSET,
                            name(field),
                            "The stored array replaces that of the constructor, and keeps its length. Make the field not final, and resize it in an @AfterRecovery method."));
        }
    }

    /** Compares the immutable value of a final field with the stored one. A mutable object has been filled. */
    private boolean isLost(Field field, Object holder, char letter, StateReader in) {
        Object constructed = Instances.get(field, holder);
        if (letter != 'L' || !in.isAtObject()) {
            return FinalFields.differs(field, holder, in, letter);
        }
        long number = in.objectNumber();
        Descriptor saved = stored.typeOf(stored.slot(number)).descriptor;
        if (constructed == null || constructed instanceof Comparator || SaveableSerializer.isSupplied(constructed)) {
            return false; // A comparator, a bean and a lock are left to the constructor.
        }
        if (!saved.isFixed() || saved.kind() == Kind.OBJECT) {
            return false; // The object was filled, and any final fields of its own are reported separately.
        }
        try {
            return !Verification.isSame(constructed, loader.read(number));
        } catch (StateReadException unreadable) {
            return true;
        }
    }

    /**
     * Returns the stored data that a loader has left behind, and that recovery must not lose unasked: the values of
     * fields that {@linkplain Renames may have been renamed}, and the entries of maps and sets.
     *
     * @param owner the subject of lost entries
     */
    public static List<Difference> losses(ObjectLoader loader, String owner) {
        List<Difference> found = List.of();
        List<StoredClass> classes = loader.stored().classes();
        for (int i = 0; i < classes.size(); i++) { // Runs for each replayed call, so allocates only for a loss.
            found = concat(found, Renames.ofFields(classes.get(i), loader.types()));
        }
        return loader.collapsed.isEmpty()
                ? found
                : concat(found, List.of(new Difference(Effect.REJECTED, owner, describeCollapsed(loader.collapsed))));
    }

    private static List<Difference> concat(List<Difference> first, List<Difference> second) {
        return second.isEmpty()
                ? first
                : Stream.concat(first.stream(), second.stream()).toList();
    }

    /** Describes the loss of entries from the maps and sets with the given class names. */
    public static String describeCollapsed(Set<String> kinds) {
        return "Entries of a " + String.join(", ", kinds)
                + " would be lost, because their keys are equal now or are not found: the comparison has changed, or a key"
                + " was modified after its insertion. Restore the former equals, hashCode or comparator.";
    }

    private static String name(Field field) {
        return field.getDeclaringClass().getName() + '.' + field.getName();
    }
}
