package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.ClassTable;
import dev.reknit.runtime.encoding.StateWriter;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Refusal;
import dev.reknit.runtime.encoding.stored.Shape;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Finds the path to a value that cannot be saved, by encoding the graph again and recording each reference. */
public final class ReferencePath {
    private final List<Step> steps = new ArrayList<>();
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

    /** Returns the field path from an object to the first value that cannot be saved. */
    public static String pathTo(Object from) {
        ReferencePath trace = new ReferencePath();
        StateWriter to = new StateWriter(new ClassTable(), new CallNumbers());
        to.trace(trace);
        try {
            to.putObject(from);
            ObjectQueue queue = to.queue();
            while (!queue.isEmpty()) {
                Object object = queue.take();
                trace.current++;
                to.cutTo(0);
                to.references(0);
                Serializers.of(object).write(object, to);
            }
        } catch (Refusal refused) {
            return trace.path(to.references());
        }
        return from.getClass().getName();
    }

    private String path(int reference) {
        List<String> names = new ArrayList<>();
        int last = reference;
        for (int at = current; at >= 0; ) {
            Step step = steps.get(at);
            names.add(name(step.object, last));
            last = step.reference;
            at = step.from;
        }
        names.add(steps.get(0).object.getClass().getSimpleName());
        Collections.reverse(names);
        return String.join("", names);
    }

    private static String name(Object object, int reference) {
        Serializer serializer = Serializers.of(object);
        int left = reference;
        for (Shape.Field field : serializer.descriptor().fields()) {
            if (field.letter() == 'L' && --left == 0) {
                return '.' + field.name();
            }
        }
        if (serializer.descriptor().contents() != Contents.ENTRIES) {
            return "[" + (left - 1) + ']';
        }
        Iterator<? extends Map.Entry<?, ?>> entries =
                ((Map<?, ?>) object).entrySet().iterator();
        for (int i = 0; i < (left - 1) / 2; i++) {
            entries.next();
        }
        Object key = entries.next().getKey();
        return left % 2 == 1 ? ".keySet()" : "[" + (Serializers.isInline(key) ? key : (left - 1) / 2) + ']';
    }
}
