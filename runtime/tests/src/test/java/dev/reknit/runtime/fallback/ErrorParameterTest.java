package dev.reknit.runtime.fallback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Fallback;
import org.junit.jupiter.api.Test;

/** A fallback method that takes a type of error has listed it. */
class ErrorParameterTest {
    @Fallback(fallbackMethod = "unlinked")
    static String raise(Error error) {
        throw error;
    }

    static String unlinked(Error given, LinkageError failure) {
        return "unlinked";
    }

    static String unlinked(Error given) {
        return "any";
    }

    @Test
    void fallbackMethodTakesAnError_onlyThatOneIsReplaced() {
        assertThat(raise(new NoClassDefFoundError())).isEqualTo("unlinked");
        assertThatThrownBy(() -> raise(new OutOfMemoryError())).isInstanceOf(OutOfMemoryError.class);
    }
}
