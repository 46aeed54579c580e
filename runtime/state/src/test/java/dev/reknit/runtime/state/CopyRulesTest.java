package dev.reknit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.net.URI;
import java.time.ZoneOffset;
import java.util.Date;
import java.util.List;
import java.util.Locale;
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

    private static final class Cached extends Fraction {
        private static final long serialVersionUID = 1;

        transient int hash;
    }

    @Test
    void transientField_isCopied_butLeavesTheObjectAValue() {
        assertThat(CopyRules.needsCopy(new Cached())).isTrue();
        assertThat(CopyRules.isCopied(new Cached())).isFalse();
        assertThat(CopyRules.isStable(new Cached())).isTrue();
        assertThat(List.of(new Fraction(), BigDecimal.ONE, Locale.ROOT, URI.create("a"), ZoneOffset.UTC))
                .noneMatch(CopyRules::needsCopy);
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
