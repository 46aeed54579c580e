package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** The file of services names one that is not there, then {@link Beside}, then {@link Own}. */
class PartsTest {
    /** A kind of parts. */
    public interface Kind {}

    /** Named in code, and in the file of services too. */
    public static final class Own implements Kind {}

    /** Named in the file of services. */
    public static final class Beside implements Kind {}

    @Test
    void ownAreThereOnceAndOthersBesideThem() {
        assertThat(Parts.of(Kind.class, "PartsTest$Own"))
                .extracting(Object::getClass)
                .containsExactly(Own.class, Beside.class);
    }

    @Test
    void brokenOneBeside_leavesTheOthers() {
        assertThat(Parts.of(Kind.class)).extracting(Object::getClass).containsExactly(Beside.class, Own.class);
    }

    @Test
    void ownIsGone_isSaidWithTheCure() {
        assertThatThrownBy(() -> Parts.of(Kind.class, "Gone"))
                .hasMessageContainingAll("dev.reknit.runtime.Gone is missing", "keep dev.reknit.runtime.**");
    }
}
