package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CoarseOffsetsTest {
    private static final int RECORDS = 1_000;
    private static final int BYTES = 100;

    @ParameterizedTest
    @ValueSource(ints = {0, RECORDS / 2, RECORDS - 1})
    void withoutTheFineIndex_eachRecordIsFoundBetweenTwoRecordBoundaries(int droppedAt) {
        SegmentOffsets offsets = new SegmentOffsets(1);
        for (int i = 0; i < RECORDS; i++) {
            if (i == droppedAt) {
                offsets.coarsen();
            }
            offsets.add(BYTES);
        }

        for (int i = 0; i < RECORDS; i++) {
            int start = FileHeader.BYTES + i * BYTES;
            assertThat(start - offsets.floor(i + 1)).isBetween(0, 16 << 10).matches(gap -> gap % BYTES == 0);
            assertThat(offsets.ceiling(i + 1) - start).isBetween(BYTES, 16 << 10);
        }
    }
}
