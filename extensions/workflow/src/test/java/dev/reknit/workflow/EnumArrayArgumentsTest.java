package dev.reknit.workflow;

import static java.time.Month.JUNE;
import static java.time.Month.MAY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.workflow.internal.values.Fingerprint;
import dev.reknit.workflow.internal.values.Values;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.junit.jupiter.api.Test;

/** Arrays of {@code Enum}, which earlier releases record as arrays of {@code Object}. */
class EnumArrayArgumentsTest {
    @Test
    void recordedArray_keepsItsClass() {
        assertThat(Values.PLAIN.copy(new Enum<?>[] {MAY})).isExactlyInstanceOf(Enum[].class);
    }

    @Test
    void repeatedStart_matchesTheFormerRecord() {
        assertThat(hashByEncoding(new Enum<?>[][] {{MAY}}))
                .isEqualTo(hashByEncoding(new Object[][] {{MAY}}))
                .isNotEqualTo(hashByEncoding(new Enum<?>[][] {{JUNE}}));
    }

    private static long hashByEncoding(Object part) {
        Object opaque = new AtomicReferenceArray<>(new Object[] {part});
        return Fingerprint.ofDecoded(new Object[] {opaque}, Values.PLAIN);
    }
}
