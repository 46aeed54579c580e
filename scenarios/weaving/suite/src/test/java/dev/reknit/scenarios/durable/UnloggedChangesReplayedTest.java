package dev.reknit.scenarios.durable;

import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OwnWeaver;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** The same for a class that logs calls. */
@BeforeLoading(BeforeLoading.DURABLE)
@OwnWeaver(OwnWeaver.DURABLE)
class UnloggedChangesReplayedTest extends UnloggedChangesTest {
    UnloggedChangesReplayedTest(@TempDir Path folder) {
        super(folder);
    }

    @Override
    Club newClub() {
        return new Club.Replayed();
    }
}
