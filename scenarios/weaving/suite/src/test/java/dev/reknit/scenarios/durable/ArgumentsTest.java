package dev.reknit.scenarios.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OwnWeaver;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A part of the state that is passed anywhere inside an argument keeps its identity when the call is replayed. */
@BeforeLoading(BeforeLoading.DURABLE)
@OwnWeaver(OwnWeaver.DURABLE)
class ArgumentsTest {
    @TempDir
    private Path folder;

    private final BlockingQueue<String> mails = new LinkedBlockingQueue<>();

    @ParameterizedTest
    @CsvSource({"KILLED,false", "KILLED,true", "CLEANLY,false"})
    void elementsOfTheState_keepTheirIdentityInTheNextRun(End end, boolean checkpoint) throws Exception {
        String then = "[] []";
        for (int run = 1; run < 4; run++) {
            Run now = Run.in(folder);
            Board board = new Board(mails::add);
            assertThat(board.state()).isEqualTo(then);
            assertThat(now.events(RecoveryEvent.Diverged.class)).isEmpty();
            use(board, 10 * run, checkpoint);
            then = board.state();
            assertThat(then).doesNotContain("copies").contains(10 * run + " done 1[x]");
            awaitMails(10 * run + " is done", 10 * run + 5 + " is done");
            now.end(end);
        }
        try (Run last = Run.in(folder)) {
            assertThat(new Board(mails::add).state()).isEqualTo(then);
        }
    }

    /** The new checkpoint no longer contains the object, and is merged with the previous one, which does. */
    @Test
    void objectRemovedFromTheState_isResolvedAsAnArgumentWhileACheckpointIsWritten() {
        AtomicReference<Runnable> meanwhile = new AtomicReference<>(() -> {});
        Run now = Run.in(folder, () -> meanwhile.getAndSet(() -> {}).run());
        Board board = new Board(mails::add);
        board.add(1);
        Board.Task task = Objects.requireNonNull(board.task(1));
        Checkpoints.checkpoint(board);
        board.remove(task);
        for (int i = 2; i < 50; i++) {
            board.add(i);
        }
        meanwhile.set(() -> CompletableFuture.runAsync(() -> board.take(task), each -> new Thread(each).start())
                .join());
        Checkpoints.checkpoint(board);
        String then = board.state();
        now.end(End.KILLED);
        try (Run next = Run.in(folder)) {
            assertThat(new Board(mails::add).state()).isEqualTo(then).contains("1 open");
            assertThat(next.events(RecoveryEvent.Diverged.class)).isEmpty();
        }
    }

    @Test
    void anyNumberOfArraysChangedOutsideOfCalls_isSavedWithTheNextCall() {
        String then = "[] []";
        for (int run = 0; run < 3; run++) {
            Run now = Run.in(folder);
            Board board = new Board(mails::add);
            assertThat(board.state()).isEqualTo(then);
            for (int i = 300 * run; i < 300 * (run + 1); i++) {
                board.add(i);
            }
            for (int i = 0; i < 300 * (run + 1); i++) {
                board.task(i).hours()[0]++;
            }
            board.add(-run);
            then = board.state();
            now.end(End.KILLED);
        }
    }

    /** A call that was in progress when the previous run was killed may be repeated. */
    private void awaitMails(String... expected) throws InterruptedException {
        Set<String> told = new HashSet<>();
        while (!told.containsAll(Set.of(expected))) {
            told.add(mails.take());
        }
    }

    private static void use(Board board, int first, boolean checkpoint) {
        for (int i = first; i < first + 5; i++) {
            board.add(i);
        }
        if (checkpoint) {
            Checkpoints.checkpoint(board);
        }
        board.finish(board.task(first));
        board.finishAll(List.of(board.task(first + 1), board.task(first + 2)));
        board.assign(new Board.Assignment(board.task(first + 3), "ann"));
        assertThat(board.remove(board.task(first + 4))).isTrue();
        board.work(board.task(first).hours(), board.task(first).notes(), "x");
        Board.Task given = new Board.Task(first + 5, null);
        board.take(given);
        board.finish(given);
    }
}
