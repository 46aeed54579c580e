package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.types.AddedFields;
import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.encoding.types.Difference;
import dev.reknit.runtime.encoding.types.Difference.Effect;
import dev.reknit.runtime.encoding.types.FieldDifferences;
import dev.reknit.runtime.encoding.types.LibraryTypes;
import dev.reknit.runtime.encoding.types.Renames;
import dev.reknit.runtime.encoding.types.ResolvedClass;
import dev.reknit.runtime.encoding.types.TypeArguments;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reports how the objects that a loader has read differ from the stored ones, each finding as a {@link Difference}. It
 * serves a {@link ReadRehearsal}, which runs no constructor, and a real recovery. Not thread-safe.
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
                        FinalFields.name(each),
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
            if (made == null || !AfterRecoveryStep.concerns(made)) {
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
        if (AfterRecoveryStep.of(type).hasCallbacks()) {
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
            FieldDifferences.ofObject(stored.typeOf(slot), loader.types(), made, isConstructed, to);
        }
    }

    /** Reports the differences after the real recovery of a durable class that is stored under a name. */
    public void reportRecovery(String name) {
        report(/* isRecovery= */ true);
        if (!loader.collapsed.isEmpty()) {
            to.accept(new Difference(Effect.UNREAD, name, describeCollapsed(loader.collapsed)));
        }
        for (Field each : loader.finals().discarded()) {
            if (each.getType().isArray()) {
                to.accept(
                        new Difference(
                                Effect.UNSET,
                                FinalFields.name(each),
                                "The stored array replaces that of the constructor, and keeps its length. Make the field not final, and resize it in an @AfterRecovery method."));
            }
        }
    }

    /**
     * Returns a rejection for each added field that still {@linkplain AddedFields#isRequired lacks the value} of its
     * initializer in some object. Call it after all {@link dev.reknit.AfterRecovery} methods.
     */
    public static List<Difference> unsetFields(ObjectLoader loader) {
        StoredGraph stored = loader.stored();
        Set<Field> unset = new LinkedHashSet<>();
        for (int slot = 0; slot < stored.slots().count(); slot++) {
            Object made = stored.slots().objects[slot];
            if (made != null && loader.isFromRecord(slot) && !loader.isLenient(slot)) {
                for (Field each : ResolvedClass.of(stored.typeOf(slot)).unsetFields(made, loader.types())) {
                    if (!unset.contains(each) && AddedFields.isRequired(each, made.getClass(), loader.types())) {
                        unset.add(each);
                    }
                }
            }
        }
        return unset.isEmpty()
                ? List.of()
                : unset.stream().map(FieldDifferences::rejectionOfUnset).toList();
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
        if (hasChangedClasses(loader)) {
            found = concat(found, Renames.ofMovedFields(classes, loader.types()));
        }
        return loader.collapsed.isEmpty()
                ? found
                : concat(found, List.of(new Difference(Effect.REJECTED, owner, describeCollapsed(loader.collapsed))));
    }

    /** Returns whether a loader has read an object whose class has lost or gained a field since it was saved. */
    public static boolean hasChangedClasses(ObjectLoader loader) {
        List<StoredClass> classes = loader.stored().classes();
        for (int i = 0; i < classes.size(); i++) {
            if (Renames.isChanged(classes.get(i), loader.types())) {
                return true;
            }
        }
        return false;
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
}
