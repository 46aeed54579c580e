package dev.reknit.runtime.encoding.types;

import dev.reknit.Redundant;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Refusal;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.fields.EphemeralSetting;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the paths to the values that cannot be saved, by encoding the graph again and recording each reference.
 *
 * @hidden Internal; not part of the API.
 */
public final class ReferencePath {
    /** Limits the work for a collection that is full of such values. */
    private static final int MAX_REFUSALS = 10_000;

    /** One step for each object that the writer has queued, in the order of the queue. */
    private final List<Step> steps = new ArrayList<>();

    /** The message for each field that leads to such values; null if the writer is to throw instead. */
    private @Nullable Map<Object, String> messages;

    /** The objects that recovery fills in place, in which alone a library's field can be declared ephemeral. */
    private Set<Object> constructed = Set.of();

    /** False if only changes were written. A field that merely leads to the value then has saved data. */
    private boolean isWhole;

    private final Set<Class<?>> withoutConstants = new HashSet<>(0);

    private int refusals;
    /** The index in {@link #steps} of the object that is being encoded. */
    private int current = -1;

    /**
     * The reference through which an object was first reached.
     *
     * @param from the index of the referring object; -1 for none
     * @param reference the position among that object's references, starting at 1
     */
    private record Step(Object object, int from, int reference) {}

    /** Records the first reference to an object, from the current one. */
    public void found(Object object, int reference) {
        steps.add(new Step(object, current, reference));
    }

    /**
     * Describes the unsaveable values that an object leads to, in one line for each field; empty if there are none.
     *
     * @param types the classes that can be read back; null for any
     * @param isWhole whether the failed encoding was that of the whole state
     */
    public static String describeAll(Object root, @Nullable StateTypes types, boolean isWhole) {
        Map<Object, String> messages = new LinkedHashMap<>();
        ReferencePath trace = new ReferencePath();
        trace.messages = messages;
        trace.constructed = OmittedFields.constructed(root);
        trace.isWhole = isWhole;
        ClassTable classes = new ClassTable();
        if (types != null) {
            classes.allow(types);
        }
        StateWriter to = new StateWriter(classes, new CallNumbers());
        to.trace(trace);
        to.putObject(root);
        while (!to.queue().isEmpty() && trace.refusals < MAX_REFUSALS) {
            trace.current++; // The writer adds a step for each object that it queues, so both have the same order.
            trace.write(to.queue().take(), root, to);
        }
        return String.join("\n", messages.values());
    }

    private void write(Object object, Object root, StateWriter to) {
        to.cutTo(0);
        to.references(0);
        to.given(false);
        try {
            to.putClass(Serializers.of(object));
            OmittedFields.check(object, root, to);
            Serializers.of(object).write(object, to);
        } catch (Refusal refusal) {
            add(refusal, steps.get(current));
        }
    }

    /** Records a refused reference of the current object. Returns false if the writer is to throw instead. */
    public boolean collects(Refusal refusal, int reference, Object value, @Nullable StateTypes types) {
        Step last = new Step(refusal, current, reference);
        String advice = messages == null || refusals >= MAX_REFUSALS ? null : adviceFor(value, types);
        if (messages != null && advice != null) {
            messages.computeIfAbsent(
                    advice, _ -> path(last) + " refers to " + refusal.getMessage() + "; or, " + advice);
        } else {
            add(refusal, last);
        }
        return isCollecting();
    }

    /** Searches for the constant that holds a value once for each class that has none. */
    private @Nullable String adviceFor(Object value, @Nullable StateTypes types) {
        String advice = withoutConstants.contains(value.getClass()) ? null : DeclaredConstants.advice(value, types);
        if (advice == null) {
            withoutConstants.add(value.getClass());
        }
        return advice;
    }

    /** Returns whether the writer repeats the encoding of a state, to find all its obstacles. */
    public boolean isCollecting() {
        return messages != null;
    }

    private void add(Refusal refusal, Step last) {
        if (messages == null || refusals++ >= MAX_REFUSALS) {
            return;
        }
        Step named = nearest(
                last, holder -> holder instanceof Record || OmittedFields.hasFields(Serializers.of(holder.getClass())));
        if (named == null || !isOfLibrary(named)) {
            Object key = named == null ? "" : List.of(holder(named).getClass(), named.reference);
            messages.computeIfAbsent(key, _ -> path(last) + " refers to " + withRemedy(refusal, named, last));
            return;
        }
        Step declarable = nearest(
                last, each -> constructed.contains(each) && OmittedFields.hasFields(Serializers.of(each.getClass())));
        Field field = declarable != null && isOfLibrary(declarable) && (isWhole || declarable == last)
                ? field(declarable)
                : null;
        if (field != null
                && OmittedFields.mayHoldData(Instances.get(field, holder(Objects.requireNonNull(declarable))))) {
            field = null;
        }
        String remedy = field == null
                ? "keep it out of the library's object, or provide a StateCodec for a class on this path. Declaring a field of this path ephemeral may lose data"
                : EphemeralSetting.advice(field.getDeclaringClass().getName(), field.getName());
        String found = String.valueOf(refusal.getMessage());
        // The serializer's advice to annotate the field would drop the whole object of the library.
        String reason = found.replaceFirst(": [^:]*@Ephemeral.*", "");
        messages.computeIfAbsent(
                field != null ? field : reason, _ -> path(last) + " refers to " + reason + "; " + remedy);
    }

    /** Returns the last step of a path whose holder passes a test; null if there is none. */
    private @Nullable Step nearest(Step last, Predicate<Object> test) {
        for (Step each = last; each.from >= 0; each = steps.get(each.from)) {
            if (test.test(holder(each)) && !isElement(each)) {
                return each;
            }
        }
        return null;
    }

    /** Returns whether a step leads to the contents of its holder, which may also have fields. */
    private boolean isElement(Step step) {
        Descriptor type = Serializers.of(holder(step)).descriptor();
        return type.contents() != Contents.NONE
                && step.reference
                        > type.fields().stream()
                                .filter(each -> each.letter() == 'L')
                                .count();
    }

    private Object holder(Step step) {
        return steps.get(step.from).object;
    }

    /** The agent weaves some classes of libraries, and adds a constant to them. */
    private boolean isOfLibrary(Step step) {
        Class<?> type = holder(step).getClass();
        return Serializers.of(type) instanceof FieldsSerializer
                || ClassFields.declaredBy(type).has("reknit$library");
    }

    /** Returns the field of a step; null for one that only an earlier version of the class had. */
    private @Nullable Field field(Step step) {
        Serializer serializer = Serializers.of(holder(step).getClass());
        return IntStream.range(0, serializer.descriptor().fields().size())
                .mapToObj(serializer::field)
                .filter(each -> pathSegment(holder(step), step.reference).equals('.' + each.getName()))
                .findFirst()
                .orElse(null);
    }

    private String path(Step last) {
        Deque<String> names = new ArrayDeque<>();
        for (Step each = last; each.from >= 0; each = steps.get(each.from)) {
            names.addFirst(pathSegment(holder(each), each.reference));
        }
        return steps.get(0).object.getClass().getSimpleName() + String.join("", names);
    }

    /** Completes the serializer's remedy for the field of the step {@code named}, which the user can edit. */
    private String withRemedy(Refusal refusal, @Nullable Step named, Step last) {
        String message = refusal.getMessage() + '.';
        Class<?> type = refusal.type();
        if (type != null && Throwable.class.isAssignableFrom(type)) {
            message += " Only replay can restore an exception; that needs @Checkpointed(journal = CALLS).";
        }
        if (named == null || !message.contains("@Ephemeral")) {
            return message;
        }
        for (Step each = last; each.from >= 0; each = steps.get(each.from)) {
            String source = pathSegment(holder(each), each.reference).substring(1);
            if (suppliesPool(holder(each).getClass(), source)) {
                return message + " The field to mark is " + source
                        + ", which holds the instances of a pool, unless they are data.";
            }
        }
        String field = pathSegment(holder(named), named.reference).substring(1);
        if (holder(named) instanceof Record) {
            return message + " A record has no @Ephemeral components: remove " + field + " from the record "
                    + holder(named).getClass().getSimpleName() + " instead.";
        }
        return named == last
                ? message
                : message + " @Ephemeral drops all contents of " + field
                        + ", so move this value to a field of its own first.";
    }

    /** Returns whether a {@link Redundant} field of a class gets its instances from a field. */
    private static boolean suppliesPool(Class<?> type, String field) {
        return FieldsSerializer.allFields(type)
                .map(each -> each.getAnnotation(Redundant.class))
                .anyMatch(each -> each != null && each.from().equals(field));
    }

    /** Names a reference by its position: the fields come first, then the elements or alternating keys and values. */
    private static String pathSegment(Object object, int reference) {
        Serializer serializer = Serializers.of(object);
        int index = reference - 1; // Among the remaining references, starting at 0.
        for (Shape.Field field : serializer.descriptor().fields()) {
            if (field.letter() == 'L') {
                if (index == 0) {
                    return '.' + field.name();
                }
                index--;
            }
        }
        if (serializer.descriptor().contents() != Contents.ENTRIES) {
            return "[" + index + ']';
        }
        Iterator<? extends Map.Entry<?, ?>> entries =
                ((Map<?, ?>) Serializers.withoutOverrides(object)).entrySet().iterator();
        for (int i = 0; i < index / 2; i++) {
            entries.next();
        }
        Object key = entries.next().getKey();
        boolean isKey = index >= 0 && index % 2 == 0;
        return isKey ? ".keySet()" : "[" + (Serializers.isInline(key) ? key : index / 2) + ']';
    }
}
