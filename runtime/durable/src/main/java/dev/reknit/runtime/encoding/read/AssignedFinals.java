package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.StateReader;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Form;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.Conversion;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.OmittedFields;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.state.Verification;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;

/**
 * Applies unless a class sets {@code recoverFinals}. Assigns the saved values to those final fields that must not
 * keep the constructor's value:
 *
 * <ul>
 *   <li><i>generated</i> fields, which the weaver found to be set from a clock or a random source, such as ids and
 *       timestamps;
 *   <li>fields that hold a mutable library object that cannot be filled in place.
 * </ul>
 *
 * <p>Not thread-safe.
 */
final class AssignedFinals {
    /** The constant with the names of a class's generated fields, separated by commas. */
    private static final String GENERATED = "reknit$generated";

    /** The names of the generated fields that a class declares. */
    private static final ClassValue<Set<String>> NAMES = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            try {
                Field constant = type.getDeclaredField(GENERATED);
                constant.setAccessible(true);
                return Set.of(String.valueOf(constant.get(null)).split(","));
            } catch (ReflectiveOperationException none) {
                return Set.of();
            }
        }
    };

    private final ObjectLoader loader;
    private final List<Runnable> afterFinals;

    /** The slots whose saved objects are assigned to final fields, in place of the constructed ones. */
    private final BitSet replacedSlots = new BitSet(0);

    /** The mutable objects in generated fields, whose own final fields may hold the generated value. */
    private final BitSet generatedSlots = new BitSet(0);

    /** The immutable objects that stay as they were constructed. Only verification compares them. */
    private final List<Kept> kept = new ArrayList<>(0);

    private record Kept(Field field, Object constructed, Object saved) {}

    /** @param afterFinals receives actions to run once all final fields have been paired with saved objects */
    AssignedFinals(ObjectLoader loader, List<Runnable> afterFinals) {
        this.loader = loader;
        this.afterFinals = afterFinals;
    }

    static boolean isGenerated(Field field) {
        return NAMES.get(field.getDeclaringClass()).contains(field.getName());
    }

    /** Returns whether the saved object in a slot, its index in the stored graph, replaces a constructed one. */
    boolean isReplaced(int slot) {
        return replacedSlots.get(slot);
    }

    /** Assigns one field of the object in a slot, if necessary. The input is at the saved value. */
    void assign(Field field, Object holder, int holderSlot, Shape.Field stored, StateReader in) {
        boolean isGenerated = generatedSlots.get(holderSlot) || isGenerated(field);
        if (stored.letter() == 'L' && in.isAtObject()) {
            assignObject(field, holder, isGenerated, in.objectNumber());
        } else if (isGenerated && Serializers.isInline(Instances.get(field, holder))) {
            // The saved and the constructed value are both primitive or inline, so nothing has to be paired first.
            Object value = in.boxed(stored.letter());
            Instances.set(
                    field,
                    holder,
                    Conversion.to(Conversion.letter(field.getType().descriptorString()), value, stored));
        }
    }

    private void assignObject(Field field, Object holder, boolean isGenerated, long number) {
        int slot = loader.stored().slot(number);
        Descriptor saved = loader.stored().typeOf(slot).descriptor;
        boolean needsReadResolve = Form.of(saved) == Form.RESOLVED;
        if (needsReadResolve || (isGenerated && saved.isFixed())) {
            // The constructed object cannot be filled, and must not stay. A fixed object is one that cannot change.
            replacedSlots.set(slot);
            afterFinals.add(() -> {
                OmittedFields.copy(Instances.get(field, holder), loader.object(number));
                Instances.set(field, holder, loader.object(number));
            });
        } else if (isGenerated) {
            generatedSlots.set(slot); // The object is filled, and then all its own final fields count as generated.
        } else if (saved.isFixed() && saved.kind() != Kind.OBJECT && Verification.isOn()) {
            // The field keeps an immutable object, which is compared. One that is saved by fields is paired instead.
            Object constructed = Instances.get(field, holder);
            if (constructed != null && !SaveableSerializer.isSupplied(constructed)) {
                afterFinals.add(() -> kept.add(new Kept(field, constructed, loader.object(number))));
            }
        }
    }

    /** Returns the fields whose immutable object differs from the saved one. Call it after the recovery. */
    List<String> differing() {
        return kept.isEmpty()
                ? List.of()
                : kept.stream()
                        .filter(each -> !Verification.isSame(each.constructed, each.saved))
                        .map(each -> each.field.getDeclaringClass().getSimpleName() + '.' + each.field.getName())
                        .toList();
    }
}
