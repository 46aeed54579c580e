package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** The service file names a missing class, then {@link Beside}, then {@link Own}. */
class ServicesTest {
    /** A service interface. */
    public interface Kind {}

    /** Named both in code and in the service file. */
    public static final class Own implements Kind {}

    /** Named only in the service file. */
    public static final class Beside implements Kind {}

    @Test
    void builtInParts_appearOnceBeforeOtherProviders() {
        assertThat(Services.of(Kind.class, "ServicesTest$Own"))
                .extracting(Object::getClass)
                .containsExactly(Own.class, Beside.class);
    }

    @Test
    void brokenProvider_doesNotAffectTheOthers() {
        assertThat(Services.of(Kind.class)).extracting(Object::getClass).containsExactly(Beside.class, Own.class);
    }

    @Test
    void missingBuiltInPart_isReportedWithTheRemedy() {
        assertThatThrownBy(() -> Services.of(Kind.class, "Gone"))
                .hasMessageContainingAll("dev.reknit.runtime.Gone is missing", "keep dev.reknit.runtime.**");
    }
}
