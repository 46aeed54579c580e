package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.ClassTable;
import dev.reknit.runtime.encoding.Saveable;
import dev.reknit.runtime.encoding.StateWriter;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Refusal;
import dev.reknit.runtime.encoding.stored.Shape;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the path to a value that cannot be saved, by encoding the graph again and recording each reference. */
public final class ReferencePath {
    /** One step for each object that the writer has queued, in the order of the queue. */
    private final List<Step> steps = new ArrayList<>();

    private final Deque<String> names = new ArrayDeque<>();
    /** The index in {@link #steps} of the object that is being encoded. */
    private int current = -1;

    /** Names the last field of the path and its record; null unless that field is a record component. */
    private @Nullable String component;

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
     * Returns the path to a value that cannot be saved, or null if {@code from} does not lead to it.
     *
     * @param failed the object whose encoding has failed: the value itself, or its holder
     */
    public static @Nullable ReferencePath find(Object from, Object failed) {
        ReferencePath trace = new ReferencePath();
        StateWriter to = new StateWriter(new ClassTable(), new CallNumbers());
        to.trace(trace);
        to.putObject(from);
        ObjectQueue queue = to.queue();
        while (!queue.isEmpty()) {
            Object object = queue.take();
            trace.current++; // The writer adds a step for each object that it queues, so both have the same order.
            boolean isWritten = write(object, to);
            if (object == failed) {
                Step reachedBy = trace.steps.get(trace.current);
                // If writing stopped at a reference, the path ends there. Otherwise it ends at this object.
                boolean isValueItself = isWritten || to.references() == 0;
                return isValueItself
                        ? trace.endAt(reachedBy.from, reachedBy.reference)
                        : trace.endAt(trace.current, to.references());
            }
        }
        return null;
    }

    /** Writes one object from a reset writer, which then has counted its references. Returns false at a refusal. */
    private static boolean write(Object object, StateWriter to) {
        to.cutTo(0);
        to.references(0);
        to.given(false);
        try {
            Serializers.of(object).write(object, to);
            return true;
        } catch (Refusal refused) {
            return false;
        }
    }

    /**
     * Completes the path, which ends with a reference of the object with the index {@code holder}. It walks from there
     * back to the root, so the first field that it passes is the last one of the path.
     */
    private ReferencePath endAt(int holder, int reference) {
        boolean hasPassedField = false;
        int followed = reference;
        for (int at = holder; at >= 0; ) {
            Step step = steps.get(at);
            String name = pathSegment(step.object, followed);
            names.addFirst(name);
            if (!hasPassedField && step.object instanceof Record) {
                component = name.substring(1) + " from the record "
                        + step.object.getClass().getSimpleName();
            }
            hasPassedField |= step.object instanceof Record || step.object instanceof Saveable;
            followed = step.reference;
            at = step.from;
        }
        names.addFirst(steps.get(0).object.getClass().getSimpleName());
        return this;
    }

    /** Returns the message for the value at the end of this path. */
    public String describe(Refusal refusal) {
        String message = String.join("", names) + " refers to " + refusal.getMessage() + '.';
        Class<?> type = refusal.type();
        if (type != null && Throwable.class.isAssignableFrom(type)) {
            message += " Only replay can restore an exception; that needs @Checkpointed(journal = CALLS).";
        }
        return component != null && message.contains("@Ephemeral")
                ? message + " A record has no @Ephemeral components: remove " + component + " instead."
                : message;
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
                ((Map<?, ?>) object).entrySet().iterator();
        for (int i = 0; i < index / 2; i++) {
            entries.next();
        }
        Object key = entries.next().getKey();
        boolean isKey = index >= 0 && index % 2 == 0;
        return isKey ? ".keySet()" : "[" + (Serializers.isInline(key) ? key : index / 2) + ']';
    }
}
