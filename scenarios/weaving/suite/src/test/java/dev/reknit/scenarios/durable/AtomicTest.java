package dev.reknit.scenarios.durable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OwnWeaver;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An atomic call commits all its changes to all objects, in memory and in the next run, or none of them. */
@BeforeLoading(BeforeLoading.DURABLE)
@OwnWeaver(OwnWeaver.DURABLE)
@Tag("smoke")
class AtomicTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource
    void transfers_commitWholeOrNotAtAll(End end) {
        Run run = Run.in(folder);
        Account one = new Account(1);
        Account other = new Account(2);
        one.deposit(100);
        Transfers.move(one, other, 30);
        assertThatThrownBy(() -> Transfers.move(one, other, 71)).hasMessage("1 has too little");
        assertThat(one.cents()).isEqualTo(70);
        assertThat(other.cents()).isEqualTo(30);
        run.end(end);
        try (Run next = Run.in(folder)) {
            assertThat(new Account(1).cents()).isEqualTo(70);
            assertThat(new Account(2).cents()).isEqualTo(30);
        }
    }
}
