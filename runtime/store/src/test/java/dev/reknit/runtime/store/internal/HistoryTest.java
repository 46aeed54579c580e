package dev.reknit.runtime.store.internal;

import static dev.reknit.runtime.store.internal.History.Cause.COPY;
import static dev.reknit.runtime.store.internal.History.Cause.REPAIR;
import static dev.reknit.runtime.store.internal.History.Cause.RESTORE;
import static dev.reknit.runtime.store.internal.History.Cause.TAKEOVER;
import static dev.reknit.runtime.store.internal.History.ORIGINAL;
import static java.time.Instant.EPOCH;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A {@link History} records where a store's journal has branched off, as by a restore. Two histories show how many
 * records their journals share, and whether one supersedes the other.
 */
class HistoryTest {
    /**
     * The model of a history is the list of its records, each represented by the number of the branch that wrote it.
     */
    @Test
    void sharedPosition_isTheCommonPrefixOfTheRecords() {
        long seed = Long.getLong("reknit.seed", System.nanoTime());
        Random random = new Random(seed);
        List<History> histories = new ArrayList<>(List.of(ORIGINAL));
        List<List<Integer>> journals = new ArrayList<>(List.of(List.of(0, 0, 0)));
        for (int i = 1; i < 60; i++) {
            int parent = random.nextInt(i);
            int position = random.nextInt(journals.get(parent).size() + 1);
            List<Integer> journal = new ArrayList<>(journals.get(parent).subList(0, position));
            journal.addAll(List.of(i, i, i));
            journals.add(journal);
            histories.add(histories.get(parent).branch(RESTORE, position, EPOCH));
            for (int other = 0; other < i; other++) {
                int same = 0;
                while (same < journals.get(other).size()
                        && journal.get(same).equals(journals.get(other).get(same))) {
                    same++;
                }
                assertThat(histories.get(i).sharedWith(histories.get(other)))
                        .as("seed %d", seed)
                        .isEqualTo(same);
                assertThat(histories.get(other).sharedWith(histories.get(i)))
                        .as("seed %d", seed)
                        .isEqualTo(same);
            }
        }
    }

    @Test
    void onlyRestoresAndTakeovers_supersede() {
        History restored = ORIGINAL.branch(RESTORE, 5, EPOCH);
        History takenOver = restored.branch(TAKEOVER, 9, EPOCH);

        assertThat(restored.supersedes(ORIGINAL)).isTrue();
        assertThat(takenOver.supersedes(restored)).isTrue();
        assertThat(restored.branch(REPAIR, 7, EPOCH).supersedes(ORIGINAL)).isTrue();
        assertThat(restored.branch(REPAIR, 7, EPOCH).supersedes(restored)).isFalse();
        assertThat(restored.branch(COPY, 7, EPOCH).supersedes(ORIGINAL)).isFalse();
        assertThat(restored.supersedes(restored)).isFalse();
        assertThat(restored.supersedes(takenOver)).isFalse();
    }

    @Test
    void sibling_isSupersededOnlyIfItWasRecorded() {
        History first = ORIGINAL.branch(RESTORE, 5, EPOCH);
        History second = ORIGINAL.branch(RESTORE, 5, EPOCH, List.of(first));
        History third = ORIGINAL.branch(RESTORE, 5, EPOCH, List.of(second));
        History unaware = ORIGINAL.branch(RESTORE, 5, EPOCH);

        assertThat(second.supersedes(first)).isTrue();
        assertThat(third.supersedes(first)).isTrue();
        assertThat(second.branch(TAKEOVER, 9, EPOCH).supersedes(first)).isTrue();
        assertThat(second.branch(RESTORE, 3, EPOCH).predecessors())
                .containsExactlyInAnyOrder(ORIGINAL.id(), first.id(), second.id());
        assertThat(first.beginningNow().supersedes(second)).isFalse();
        assertThat(unaware.beginningNow().supersedes(first)).isFalse();
        assertThat(first.supersedes(unaware)).isFalse();
    }

    @Test
    void forgottenAncestor_countsAsUnrelated() {
        History history = ORIGINAL;
        for (int i = 1; i <= 1_001; i++) {
            history = history.branch(TAKEOVER, i, EPOCH);
        }

        assertThat(history.branches()).hasSize(1_000);
        assertThat(history.sharedWith(ORIGINAL)).isZero();
    }

    @Test
    void file_hasTheDocumentedFormat(@TempDir Path path) throws IOException {
        History history = new History(List.of(new History.Branch(
                0x11, 0, 5, Instant.ofEpochMilli(6), Instant.ofEpochMilli(7), TAKEOVER, false, List.of(0x21L))));
        try (Folder folder = DiskFolder.open(path)) {
            history.saveIn(folder);

            assertThat(History.of(folder)).isEqualTo(history);
        }
        assertThat(HexFormat.of().formatHex(Files.readAllBytes(path.resolve("journal-history"))))
                .matches("01" + "00000001" + "0000000000000011" + "0000000000000000" + "0000000000000005"
                        + "0000000000000006" + "0000000000000007" + "01" + "00" + "00000001" + "0000000000000021"
                        + ".{8}");
    }
}
