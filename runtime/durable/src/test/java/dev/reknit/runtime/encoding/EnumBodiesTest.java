package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** An enum has a constant with a body, and is allowed only as the declared type of another class's field. */
class EnumBodiesTest {
    enum Sign {
        PLUS {},
        MINUS
    }

    record Term(Sign sign, Object value) {}

    private static Term copy(Object value) {
        return (Term) Saved.copy(new Term(Sign.PLUS, value), Term.class);
    }

    @Test
    void array_keepsItsClass() {
        assertThat(copy(Sign.values()).value).isExactlyInstanceOf(Sign[].class).isEqualTo(Sign.values());
    }

    @Test
    void classOfTheEnum_isRecovered() {
        assertThat(copy(Sign.class).value).isSameAs(Sign.class);
    }
}
