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
import dev.reknit.runtime.encoding.stored.Tag;
import dev.reknit.runtime.encoding.types.Difference;
import dev.reknit.runtime.encoding.types.Difference.Effect;
import dev.reknit.runtime.encoding.types.FieldDifferences;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.LibraryTypes;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.TypeArguments;
import dev.reknit.runtime.state.Verification;
import java.lang.reflect.Field;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reports how the objects that a loader has read differ from the stored ones, each finding as a {@link Difference}. It
 * serves a {@link ReadRehearsal}, which runs no constructor, and a real recovery. Only the latter can compare the
 * constructed values of final fields with the stored ones. Not thread-safe.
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

    private void reportObjects(boolean isRecovery) {
        Map<Class<?>, Consumer<Object>> typeArguments = new HashMap<>();
        Set<StoredClass> examined = new HashSet<>();
        for (int i = 0; i < stored.slots().count(); i++) {
            Object made = stored.slots().objects[i];
            if (made == null || !Settling.concerns(made)) {
                continue;
            }
            boolean isFirstOfClass = !typeArguments.containsKey(made.getClass());
            if (!isRecovery && isFirstOfClass && Settling.of(made.getClass()).hasCallbacks()) {
                to.accept(new Difference(
                        Effect.UNCHECKED, made.getClass().getName(), "Its @AfterRecovery methods were not called."));
            }
            Consumer<Object> reporter =
                    typeArguments.computeIfAbsent(made.getClass(), type -> TypeArguments.reporter(type, to));
            if (!loader.isNew(i)) { // An object that is still new is incomplete, because the load has failed.
                reporter.accept(made);
            }
            // Examine each object that a constructor has created. Of the others, a rehearsal examines one per class.
            if (loader.given.get(i) || (loader.isFromRecord(i) && (isRecovery || examined.add(stored.typeOf(i))))) {
                boolean isStrict = isRecovery || loader.types().initializesAddedFields();
                FieldDifferences.ofObject(stored.typeOf(i), loader.types(), made, loader.given.get(i), isStrict, to);
            }
        }
    }

    /** Reports the differences after the real recovery of a durable class that is stored under a name. */
    public void reportRecovery(Class<?> type, String name) {
        report(/* isRecovery= */ true);
        if (!loader.collapsed.isEmpty()) {
            to.accept(new Difference(Effect.UNREAD, name, describeCollapsed(loader.collapsed)));
        }
        for (String each : loader.skipped()) {
            to.accept(new Difference(
                    Effect.UNREAD,
                    each,
                    "A final field keeps an object of another class. Create the stored class in the constructor"
                            + FinalFields.OR_RECOVER));
        }
        boolean recoversFinals = type.getAnnotation(Checkpointed.class).recoverFinals();
        for (int slot : loader.given.stream().toArray()) {
            Object holder = Objects.requireNonNull(stored.slots().objects[slot]);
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
                reportIfReplaced(field);
            } else if (!field.isAnnotationPresent(Key.class) && isLost(field, holder, saved.letter(), in)) {
                to.accept(new Difference(
                        Effect.UNREAD,
                        name(field),
                        "The constructor gives the final field another value than the stored one. Make it not final"
                                + FinalFields.OR_RECOVER));
            }
        });
    }

    private void reportIfReplaced(Field field) {
        if (field.getType().isArray() && loader.replaced().contains(name(field))) {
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
        if (letter != 'L' || in.bytes[in.at] != Tag.OBJECT) {
            return FinalFields.differs(field, holder, in, letter);
        }
        in.at++;
        long number = in.number();
        Descriptor saved = stored.typeOf(stored.slot(number)).descriptor;
        if (constructed == null
                || constructed instanceof Comparator
                || SaveableSerializer.isSupplied(constructed)
                || !saved.isFixed()
                || saved.kind() == Kind.OBJECT) {
            return false;
        }
        try {
            return !Verification.isSame(constructed, loader.read(number));
        } catch (StateReadException unreadable) {
            return true;
        }
    }

    /** Describes the loss of entries from the maps and sets with the given class names. */
    public static String describeCollapsed(Set<String> kinds) {
        return "Entries of a " + String.join(", ", kinds)
                + " are lost, because their keys are equal now or are not found. Restore the former equals, hashCode or comparator.";
    }

    private static String name(Field field) {
        return field.getDeclaringClass().getName() + '.' + field.getName();
    }
}
