package dev.reknit.runtime.encoding;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Lists the contents of the immutable objects that recovery leaves as the constructor created them. */
final class ImmutableContents extends Numbers {
    private final List<Object> contents = new ArrayList<>();

    private ImmutableContents() {}

    /** Implements {@link StateTypes#immutableContents}. */
    static List<Object> of(Object value) {
        String name = value.getClass().getName();
        Serializer serializer = Serializers.of(value.getClass());
        Kind kind = serializer.descriptor().kind();
        boolean isLazy = name.startsWith("kotlin.") && name.contains("Lazy"); // Encoding it runs its initializer.
        if (isLazy
                || serializer instanceof RefusedSerializer
                || kind == Kind.NAMED
                || !(kind.inline || FixedParts.isFixed(serializer.descriptor()))) {
            return List.of();
        }
        ImmutableContents held = new ImmutableContents();
        StateWriter to = new StateWriter(new ClassTable(), held);
        try {
            if (kind.inline) {
                to.putReference(value);
            } else {
                serializer.write(value, to);
            }
        } catch (RuntimeException unsavable) {
            // A constant need not be savable. The contents end at that part.
        }
        held.contents.add(name);
        held.contents.add(new String(to.bytes(), 0, to.length(), StandardCharsets.ISO_8859_1));
        return held.contents;
    }

    @Override
    long find(Object object) {
        contents.add(object);
        return contents.size();
    }

    @Override
    long add(Object object) {
        throw new AssertionError("each has a number");
    }
}
