package dev.reknit.runtime.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The backups that retention rules keep. */
class RetentionTest {
    @Test
    void noBreakSpace_countsAsASpace() {
        assertThatCode(() -> Retention.of("within\u00a02d,\u00a07\u202fdaily")).doesNotThrowAnyException();
    }

    private static final Instant END = Instant.parse("2026-12-24T20:30:00Z");

    /** Returns one backup every half hour for a number of days. */
    private static List<Backup> backups(int days) {
        List<Backup> all = new ArrayList<>();
        for (int i = days * 48; i >= 0; i--) {
            Instant time = END.minus(Duration.ofMinutes(30L * i));
            all.add(new Backup(all.size() + 1, "", "data", false, BackupKind.FULL, time, time, 0, 0, 0, 0, 0));
        }
        return all;
    }

    private static List<String> kept(String rules, int days) {
        return Retention.of(rules, ZoneOffset.UTC).kept(backups(days)).stream()
                .map(each -> each.ended().toString())
                .sorted()
                .toList();
    }

    @Test
    void eachRule_keepsTheNewestOfItsPeriods() {
        assertThat(kept("2 hourly, 3 daily, 2 monthly", 60))
                .containsExactly(
                        "2026-11-30T23:30:00Z",
                        "2026-12-22T23:30:00Z",
                        "2026-12-23T23:30:00Z",
                        "2026-12-24T19:30:00Z",
                        "2026-12-24T20:30:00Z");
        assertThat(kept("3 latest", 1)).hasSize(3);
        assertThat(kept("2 weekly, 1 yearly", 30)).containsExactly("2026-12-20T23:30:00Z", "2026-12-24T20:30:00Z");
    }

    @Test
    void window_keepsAllBackupsThatCoverIt() {
        assertThat(kept("within 1h", 1))
                .containsExactly("2026-12-24T19:30:00Z", "2026-12-24T20:00:00Z", "2026-12-24T20:30:00Z");
        assertThat(kept("within 2 days, 4 daily", 9)).hasSize(2 * 48 + 1 + 1);
    }

    @Test
    void malformedRules_areRejected() {
        for (String each : List.of("", "7", "0 daily", "7 days", "daily 7", "7 daily; 2 weekly")) {
            assertThatThrownBy(() -> Retention.of(each))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("allowed: rules such as 24 hourly, 7 daily, 12 monthly");
        }
    }

    @Test
    void clockFarAhead_neitherEmptiesNorFreezesTheWindow() {
        List<Backup> all = backups(1);
        for (int i = 1; i <= 20; i++) {
            Instant time = END.plus(Duration.ofMinutes(30L * i).plusDays(i == 1 || i == 3 || i == 4 ? 9_000 : 0));
            all.add(new Backup(100 + i, "", "data", false, BackupKind.FULL, time, time, 0, 0, 0, 0, 0));
            all.retainAll(Retention.of("within 4h").kept(all));
            assertThat(all).hasSizeGreaterThanOrEqualTo(9);
        }
        assertThat(all).hasSize(9);
    }
}
