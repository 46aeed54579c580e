package dev.reknit.scenarios.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OwnWeaver;
import dev.reknit.scenarios.durable.Portal.Operation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Recovery restores what a journaled or atomic call has acknowledged, and runs no method body. */
@BeforeLoading(BeforeLoading.DURABLE)
@OwnWeaver(OwnWeaver.DURABLE)
@Tag("integration")
class EffectsTest {
    private final List<String> charged = new ArrayList<>();
    private final Path folder;
    private Run run;
    private Portal portal;

    enum Mode {
        JOURNALED,
        ATOMIC
    }

    EffectsTest(@TempDir Path folder) {
        this.folder = folder;
        run = Run.in(folder);
        portal = new Portal(this::charge);
    }

    @AfterEach
    void end() {
        run.end(End.KILLED);
    }

    @ParameterizedTest
    @EnumSource
    void eachOperation_survivesACrash_withoutRunningAgain(Mode mode) {
        call(mode, Operation.REGISTER, "user");
        for (Operation each : Operation.values()) {
            Checkpoints.checkpoint(portal);
            portal.injected = this::charge;
            String before = portal.describe();
            call(mode, each, "user7");
            String acknowledged = portal.describe();

            crash();

            assertThat(portal.describe()).as("%s", each).isEqualTo(acknowledged).isNotEqualTo(before);
            assertThat(run.events(RecoveryEvent.Diverged.class)).isEmpty();
        }
        assertThat(charged).hasSize(2);
    }

    @ParameterizedTest
    @EnumSource
    void changedMethodBody_leavesAcknowledgedResultsAlone(Mode mode) {
        Wallets.First wallet = new Wallets.First();
        LongStream.of(10_000, -100).forEach(mode == Mode.ATOMIC ? wallet::atomic : wallet::journaled);

        crash();

        assertThat(new Wallets.Fixed().cents()).isEqualTo(9702);
    }

    @Test
    void singleton_isRecoveredBeforeItsConstantsAreSet() {
        Wallets.First wallet = new Wallets.First();
        wallet.atomic(100);
        wallet.journaled(100);

        crash();

        assertThat(Wallets.Singleton.INSTANCE.cents()).isEqualTo(196);
    }

    @ParameterizedTest
    @EnumSource
    void argumentThatTheStateDoesNotKeep_isNotStored(Mode mode) throws IOException {
        call(mode, Operation.PASSWORD, "correct horse");

        String log = log();
        assertThat(List.of("hashed to", "correct horse"))
                .filteredOn(log::contains)
                .containsExactly("hashed to");
    }

    @Test
    void argumentThatCannotBeSaved_isAccepted() {
        portal.compute(() -> charge("lambda"));

        crash();

        assertThat(portal.describe()).contains("computed=receipt 1");
    }

    @ParameterizedTest
    @CsvSource({"JOURNALED, NOTE", "ATOMIC, NOTE", "JOURNALED, ADD_TO_COLLECTED", "ATOMIC, ADD_TO_COLLECTED"})
    void addedElement_costsItsOwnSize(Mode mode, Operation operation) throws IOException {
        IntStream.range(0, 200).forEach(i -> call(mode, operation, "a line"));
        int before = log().length();

        IntStream.range(0, 20).forEach(i -> call(mode, operation, "a line"));

        assertThat((log().length() - before) / 20).isBetween(20, 160);
    }

    @ParameterizedTest
    @EnumSource
    void collectors_createTrackedCollections(Mode mode) {
        call(mode, Operation.COLLECT, "");

        assertThat(portal.collectorResults()).hasOnlyElementsOfType(TrackedCollection.class);
    }

    private void call(Mode mode, Operation operation, String text) {
        if (mode == Mode.ATOMIC) {
            portal.atomic(operation, text);
        } else {
            portal.journaled(operation, text);
        }
    }

    private String charge(String order) {
        charged.add(order);
        return "receipt " + charged.size();
    }

    private void crash() {
        run.end(End.KILLED);
        run = Run.in(folder);
        portal = new Portal(this::charge);
    }

    /** The bytes of all segments, without the space that is allocated in advance. */
    private String log() throws IOException {
        StringBuilder all = new StringBuilder();
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(folder, "*.log")) {
            for (Path each : segments) {
                all.append(Files.readString(each, StandardCharsets.ISO_8859_1).trim());
            }
        }
        return all.toString();
    }
}
