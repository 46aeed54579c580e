package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.internal.SourceProbe;
import java.lang.reflect.Field;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The serializer of one immutable constant with certain data. A reference has the bytes that {@link ConstantSerializer}
 * writes. The descriptor also has the {@link ConstantData}, so that an edit of the constant changes no stored object.
 */
final class ConstantWithData extends Serializer {
    private final ConstantSerializer constants;
    private final String name;
    private final ConstantData data;

    /** The object that all references with this data are read as; null before the first. */
    private volatile @Nullable Object resolved;

    /** @param stored the name of the constant, followed by the components of its data */
    ConstantWithData(ConstantSerializer constants, List<String> stored) {
        super(
                constants.type(),
                constants.shapes(),
                new Descriptor(Kind.NAMED, constants.descriptor().levels(), Contents.NONE, 0, stored));
        this.constants = constants;
        this.name = stored.get(0);
        this.data = new ConstantData(stored.get(1), stored.get(2));
    }

    @Override
    public Serializer of(Object object) {
        return this;
    }

    @Override
    public void write(Object object, StateWriter to) {
        to.putText(name);
    }

    @Override
    public Object make(StateReader from) {
        String _ = from.takeText();
        Object known = resolved;
        if (known == null) {
            known = remember(resolve(from.graph()));
        }
        if (constants.of(known) != this) {
            from.graph().noteDiffersFromStored();
        }
        return known;
    }

    private synchronized Object remember(Object found) {
        Object first = resolved == null ? found : resolved;
        resolved = first;
        return first;
    }

    private Object resolve(ReadContext graph) {
        Field field = constants.find(name);
        Object constant = field == null ? null : ConstantSerializer.value(field);
        if (field != null
                && constant != null
                && (constants.of(constant) == this || DeclaredConstants.declares(graph.types(), field))) {
            return constant;
        }
        if (constant != null && !(constant instanceof Saveable)) {
            return constant; // The class is no longer woven, so only the name counts.
        } else if (ConstantSerializer.isOfOtherClass(name)) {
            return data.read(graph, constant);
        } else if (constant == null) {
            throw constants.missing(name);
        }
        StateReadException unreadable = null;
        try {
            Object read = data.read(graph, constant);
            // Only equals can tell that the former data is another value, and not the same thing with a correction.
            if (read == constant || (Serializers.hasEquals(read.getClass()) && !read.equals(constant))) {
                return read;
            }
        } catch (StateReadException e) {
            unreadable = e;
        }
        String full = type().getName() + '.' + name;
        StateReadException edited = new StateReadException("The saved state has the constant " + full
                + " with other data than that constant has now. Restore its data, and add a second constant. Or, if"
                + " the stored objects are to get the new data, add this line to reknit.properties on the class path: "
                + SourceProbe.CONSTANTS + " = " + full);
        if (unreadable != null) {
            edited.addSuppressed(unreadable);
        }
        throw edited;
    }
}
