package dev.reknit.runtime.encoding.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.types.CallNumbers;
import dev.reknit.runtime.encoding.types.ClassTable;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The cache of class descriptors returns an entry only for exactly the bytes from which it was read. */
class RecentDescriptorsTest {
    /** Longer than the bytes that select a slot, so that all versions of the class compete for one. */
    private static final String NAME = "com.acme." + "Long".repeat(40);

    @Test
    void sameBytes_giveTheSameDescriptor_andAreConsumed() {
        byte[] bytes = encode(withField("count"));
        Descriptor first = RecentDescriptors.read(new ByteInput(bytes, 0, bytes.length));
        ByteInput followed = new ByteInput(Arrays.copyOf(bytes, bytes.length + 3), 0, bytes.length + 3);

        assertThat(RecentDescriptors.read(followed)).isSameAs(first).isEqualTo(withField("count"));
        assertThat(followed.left()).isEqualTo(3);
    }

    @Test
    void otherVersionOfAClass_isNotTakenForTheCachedOne() {
        for (String field : List.of("count", "total", "counts", "count")) {
            byte[] bytes = encode(withField(field));

            assertThat(RecentDescriptors.read(new ByteInput(bytes, 0, bytes.length)))
                    .isEqualTo(withField(field));
        }
    }

    @Test
    void truncatedInput_isRejectedAlthoughTheWholeIsCached() {
        byte[] bytes = encode(withField("count"));
        RecentDescriptors.read(new ByteInput(bytes, 0, bytes.length));

        assertThatThrownBy(() -> RecentDescriptors.read(new ByteInput(bytes, 0, bytes.length - 1)))
                .isInstanceOf(StateReadException.class);
    }

    private static Descriptor withField(String name) {
        return Descriptor.of(
                Kind.OBJECT, List.of(new Shape(NAME, List.of(), List.of(new Shape.Field(name, "J", false)))));
    }

    private static byte[] encode(Descriptor descriptor) {
        StateWriter to = new StateWriter(new ClassTable(), new CallNumbers());
        descriptor.write(to);
        return Arrays.copyOf(to.bytes(), to.length());
    }
}
