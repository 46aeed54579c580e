package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.FieldMapping;
import dev.reknit.runtime.encoding.types.Serializers;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** An earlier release preserves the second name of a reversed comparator as fields of the JDK's wrapper. */
class PreservedNamesTest {
    @Test
    void secondName_isNoUnknownFieldOfTheWrapper() {
        Serializer now = Serializers.of(String.CASE_INSENSITIVE_ORDER.reversed().getClass());
        String name = now.descriptor().name();
        Shape stored = Shape.parse(name + "\n=of Ljava/util/Comparator;\n=secondOwner Ljava/lang/String;");

        FieldMapping mapping =
                FieldMapping.between(Descriptor.of(now.descriptor().kind(), List.of(stored)), name, now.shapes());

        assertThat(Objects.requireNonNull(mapping).lost()).isEmpty();
    }
}
