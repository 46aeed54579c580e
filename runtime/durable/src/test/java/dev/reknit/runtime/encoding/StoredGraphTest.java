package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.encoding.write.GraphEncoding;
import dev.reknit.runtime.encoding.write.ObjectTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoredGraphTest {
    private static final int ROUNDS = 400;

    /** Long enough that the list spans several records. */
    private static final String LINE = "x".repeat(1_000);

    @Test
    void repeatedlyWrittenList_isHeldOnlyOnce() {
        List<Object> lines = new ArrayList<>();
        Map<Integer, int[]> notes = new HashMap<>();
        List<Object> root = new ArrayList<>(List.of(lines, notes));
        ObjectTable table = new ObjectTable();
        GraphDecoding decoding = Saved.decoding(List.of(Saved.all(table, root)));
        for (int i = 0; i < ROUNDS; i++) {
            lines.add(i + LINE);
            notes.put(i, new int[] {i});
            GraphEncoding encoding = new GraphEncoding(
                    table, (type, bytes, length) -> decoding.record(type, Arrays.copyOf(bytes, length)));
            encoding.changed(notes, List.of(i));
            encoding.changed(lines);
            encoding.finish();
        }

        assertThat(decoding.stored().size()).isGreaterThan(80_000_000);
        assertThat(decoding.stored().held()).isLessThan(10_000_000);
        assertThat(decoding.read(1)).usingRecursiveComparison().isEqualTo(root);
    }
}
