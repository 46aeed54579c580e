package dev.reknit.combined;

import dev.reknit.combined.Combination.Kind;
import dev.reknit.combined.Combination.Other;
import dev.reknit.combined.Combination.Results;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A call that returns has applied its changes once, also after a crash. A call that throws, or that a fallback answers,
 * has applied none. Every combination meets this standard, is rejected, or gets a warning.
 */
class CombinationsTest {
    @Test
    void inAFolder_noneIsSilentlyWrong(@TempDir Path folder) throws Exception {
        List<Combination> all = Combination.all().stream()
                .filter(each -> each.other() != Other.TRANSACTIONAL)
                .toList();

        Matrix.check("folder", Matrix.sample(all, CombinationsTest::stratum), Place.FOLDER, folder);
    }

    /** With any seed, each state annotation meets a timeout, alternates and a failed result. */
    private static Object stratum(Combination of) {
        if (of.kind() != Kind.BLOCKING || of.other() != Other.NONE) {
            return List.of(of.kind(), of.other());
        }
        return switch (of.standIn()) {
            case ALTERNATES -> List.of(of.state(), of.standIn());
            case NONE -> List.of(of.state(), of.timing().timesOut());
            case FALLBACK -> List.of(of.timing().retries(), of.results() == Results.NONE);
            default -> of.standIn();
        };
    }
}
