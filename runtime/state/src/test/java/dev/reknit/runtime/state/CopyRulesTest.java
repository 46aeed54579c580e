package dev.reknit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Date;
import org.junit.jupiter.api.Test;

/** An object need not be copied for a rollback if all its fields are final and hold immutable values. */
class CopyRulesTest {
    /** Typical of library classes. */
    private static class Fraction extends Number {
        private static final long serialVersionUID = 1;

        final int numerator = 1;
        final String text = "1/2";

        @Override
        public int intValue() {
            return numerator;
        }

        @Override
        public long longValue() {
            return numerator;
        }

        @Override
        public float floatValue() {
            return numerator;
        }

        @Override
        public double doubleValue() {
            return numerator;
        }
    }

    private static final class Growing extends Fraction {
        private static final long serialVersionUID = 1;

        int numeratorNow;
    }

    private static final class Dated extends Fraction {
        private static final long serialVersionUID = 1;

        final Date date = new Date(1);
    }

    @Test
    void finalValueFieldsWithAStatelessJdkSuperclass_areNotCopied() {
        assertThat(CopyRules.isCopied(new Fraction())).isFalse();
        assertThat(CopyRules.isStable(new Fraction())).isTrue();
    }

    @Test
    void mutableFieldOrMutableContents_causesACopy() {
        assertThat(CopyRules.isCopied(new Growing())).isTrue();
        assertThat(CopyRules.isCopied(new Dated())).isTrue();
        assertThat(CopyRules.isStable(new Growing())).isFalse();
    }
}
