package dev.reknit.runtime.encoding.stored;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Collects the newest bytes of the fields that were saved individually after their object was last saved whole, and
 * merges them into that object's bytes for a {@link StoredGraph}.
 */
final class EditedFields {
    private final Map<Integer, byte[]> byIndex = new HashMap<>(4);

    /** Reads an entry, starting after its first byte. */
    void read(ByteInput in) {
        while (!in.atEnd()) {
            int index = in.count();
            int from = in.skipBlock();
            byIndex.put(index, Arrays.copyOfRange(in.bytes, from, in.at));
        }
    }

    /**
     * Returns a copy of a body in which the changed fields replace the original ones.
     *
     * @throws StateReadException if the body's class has no such fields
     */
    byte[] applyTo(ByteInput body, Descriptor type, ValueSkipper valueSkipper) {
        if (type.kind() != Kind.OBJECT
                || byIndex.keySet().stream()
                        .anyMatch(each -> each >= type.fields().size())) {
            throw body.damaged("changes of the fields " + byIndex.keySet() + " of a " + type.name());
        }
        ByteArrayOutputStream result = new ByteArrayOutputStream(body.left());
        for (int i = 0; i < type.fields().size(); i++) {
            int from = body.at;
            valueSkipper.skip(type.fields().get(i).letter(), body, /* numbers= */ null);
            byte[] changed = byIndex.get(i);
            if (changed == null) {
                result.write(body.bytes, from, body.at - from);
            } else {
                result.writeBytes(changed);
            }
        }
        return result.toByteArray();
    }
}
