package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Key;
import dev.reknit.LockTimeoutException;
import dev.reknit.Workflow;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.StoreRedirection;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.workflow.internal.Engines;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link WorkflowSuite} on a folder store, and adds the tests that do not depend on the kind of store. */
class FolderWorkflowTest extends WorkflowSuite {

    private final VirtualTime time = VirtualTime.autoAdvancing();

    @TempDir
    Path folder;

    static final class Elsewhere {
        @Workflow(store = "other")
        static long deposit(@Key int key) {
            return Script.twice(key);
        }
    }

    @Override
    protected Environment environment() {
        Environment environment = new Environment(time, time, new Random(1));
        Stores.of(environment).redirect(new StoreRedirection(any -> false, (name, settings) -> false, folder::resolve));
        return environment;
    }

    @Test
    void staticWorkflow_usesItsOwnStore() {
        Workflows.serve(Elsewhere.class);
        assertThat(Elsewhere.deposit(2)).isEqualTo(4);
        restart();
        Workflows.serve(Elsewhere.class);
        assertThat(Engines.stores().get("other").find("Elsewhere.deposit", "2").state())
                .isEqualTo(RunState.DONE);
        assertThat(store.counts()).isEmpty();
    }

    @Test
    void fallback_runsOnlyAfterTheLastDurableAttempt() throws Exception {
        assertThat(script.deliver()).isEqualTo("sorry");
        assertThat(script.calls).containsExactly("attempt", "attempt", "attempt", "fallback");
    }

    @Test
    void atomicStepWithFallbackAndUndo_isRejected() {
        Shelf shelf = new Shelf();
        script.code = () -> {
            throw new IllegalStateException("taken: " + shelf.take());
        };
        assertThatThrownBy(this::run).hasMessageContaining("@Fallback");
        assertThat(shelf.items).isZero();
    }

    @Test
    void sameKey_comparesEntriesAndValuesWithCodecs() {
        Shelf shelf = new Shelf();
        Engines.register(shelf);
        assertThat(shelf.label(1, Pattern.compile("a"))).isEqualTo(shelf.label(1, Pattern.compile("a")));
        assertThatThrownBy(() -> shelf.label(1, Pattern.compile("b"))).hasMessageContaining("other arguments");
        shelf.label(2, Map.entry("a", 1));
        assertThatThrownBy(() -> shelf.label(2, Map.entry("a", 2))).hasMessageContaining("other arguments");
        shelf.label(3, new Random(1));
        shelf.label(3, new Random(1));
        assertThatThrownBy(() -> shelf.label(3, new Random(2))).hasMessageContaining("other arguments");
    }

    @Test
    void overriddenUndoMethod_compensates() {
        Script other = new Overriding.RecordedUndo();
        script.code = () -> {
            throw new IllegalStateException(other.pay("a"));
        };
        crash(3, true, this::saga);
        assertThatThrownBy(this::saga).hasMessage("paid a");
        assertThat(other.calls).containsExactly("pay a", "voucher", "refund paid a");
    }

    @Test
    void cancelAfterAnErrorInTheBody_compensates() {
        script.code = () -> {
            throw new LinkageError(script.pay("a"));
        };
        assertThatThrownBy(this::run).isInstanceOf(LinkageError.class);
        Workflows.find("script", "k").orElseThrow().cancel();
        crash(3, true, this::run);
        assertThatThrownBy(this::run).hasMessageContaining("was cancelled");
        assertThat(script.calls).containsExactly("pay a", "refund paid a");
    }

    @Test
    void startInAFailedInnerCall_isRolledBackAlone() {
        Script.commit(() -> {
            Workflows.start(() -> script.run("outer", 1));
            assertThatThrownBy(() -> Script.commit(() -> {
                        Workflows.start(() -> script.run("inner", 1));
                        Workflows.find("script", "outer").orElseThrow().cancel();
                        throw new IllegalStateException("no");
                    }))
                    .hasMessage("no");
        });
        restart();
        assertThat(store.find("script", "inner")).isNull();
        assertThat(store.find("script", "outer").cancelled()).isFalse();
    }

    @Test
    void conflictOfAnAtomicStep_repeatsTheStep() throws Exception {
        Account account = new Account("a");
        AtomicInteger attempts = new AtomicInteger();
        script.code = () -> Script.commit(() -> {
            boolean isEmpty = account.isEmpty();
            if (attempts.getAndIncrement() == 0) {
                inThread(() -> catchThrowable(() -> account.withdraw(-5))).join();
            }
            account.deposit(isEmpty ? 100 : 1);
        });

        run();

        assertThat(attempts).hasValue(2);
        assertThat(account.cents()).isEqualTo(6);
    }

    @Test
    void lockTimeoutOfAStep_applies() throws Exception {
        Account account = new Account("a");
        script.code = () -> Script.commit(() -> {
            account.deposit(1);
            CompletableFuture<Long> reader = inThread(account::cents);
            until(() -> {
                time.advance(Duration.ofSeconds(1));
                return reader.isDone();
            });
            assertThatThrownBy(reader::join).hasCauseInstanceOf(LockTimeoutException.class);
        });
        run();
        assertThat(time.now()).isGreaterThanOrEqualTo(Duration.ofSeconds(500));
    }
}
