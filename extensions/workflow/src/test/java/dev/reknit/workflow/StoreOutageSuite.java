package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Step;
import dev.reknit.Timeout;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.workflow.internal.store.CallingThread;
import java.io.IOException;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The store fails while a run calls {@link Workflows}, and is back in time to record a wrong outcome. */
public abstract class StoreOutageSuite extends StoreFixture {
    /** Unlike a flag, this is not rolled back with an atomic step. */
    private final Semaphore outages = new Semaphore(1);

    static final class Limited {
        @Step
        @Timeout(1000)
        static void call(Runnable work) {
            work.run();
        }
    }

    /** Makes the store unavailable, or available again. */
    protected abstract void setDown(boolean down);

    private Object downOnce(Callable<Object> call) {
        if (outages.tryAcquire()) {
            setDown(true);
            try {
                call.call();
            } catch (Exception failure) {
                throw CallingThread.<RuntimeException>rethrow(failure);
            } finally {
                setDown(false);
            }
        }
        return "sent";
    }

    private static Object send() {
        return Workflows.send("nap", "other", "packed", true);
    }

    private void assertResumes(Callable<Object> rest) throws Exception {
        script.code = () -> {
            script.pay("a");
            rest.call();
            return "done";
        };
        assertThatThrownBy(this::run).hasMessageContaining("continues without this caller");
        retry("script");
        assertThat(run()).isEqualTo("done");
    }

    @ParameterizedTest
    @ValueSource(strings = {"send", "sendOrStart", "start", "find", "runs", "await", "cancel", "call", "thread"})
    public void outageThatEndsAStep_repeatsItWithItsKey(String call) throws Exception {
        WorkflowRun other = Workflows.start(() -> script.nap("other"));
        assertResumes(() -> script.act(() -> downOnce(() -> switch (call) {
            case "send" -> send();
            case "sendOrStart" -> Workflows.sendOrStart(() -> script.nap("new"), "packed", true);
            case "start" -> Workflows.start(() -> script.nap("new"));
            case "find" -> Workflows.find("nap", "other");
            case "runs" -> Workflows.runs().list(1);
            case "await" -> other.await(MAX_WAIT);
            case "cancel" -> Executors.callable(other::cancel).call();
            case "call" -> script.inputs("new");
            default -> inThread(StoreOutageSuite::send).get();
        })));
        assertThat(script.calls).containsExactly("pay a", "act", "act");
        assertThat(script.keys).hasSize(2);
    }

    @Test
    public void outageInTheBody_replaysIt() throws Exception {
        assertResumes(() ->
                downOnce(() -> inThread(() -> Workflows.find("nap", "other")).join()));
    }

    @Test
    public void outageInAnAtomicStep_repeatsIt() throws Exception {
        send();
        assertResumes(() -> Script.commit(() -> downOnce(StoreOutageSuite::send)));
    }

    @Test
    public void outageThatOutlastsATimeout_repeatsTheStep() throws Exception {
        assertResumes(() -> {
            Limited.call(() -> downOnce(() -> {
                while (!Thread.currentThread().isInterrupted()) {
                    LockSupport.park();
                }
                return send();
            }));
            return null;
        });
    }

    @Test
    public void outageInAnUndoMethod_repeatsIt() {
        script.inUndo = () -> downOnce(StoreOutageSuite::send);
        script.code = () -> {
            script.pay("a");
            throw new IOException("declined");
        };
        assertThatThrownBy(this::saga).hasMessageContaining("continues without this caller");
        assertThatThrownBy(this::saga).isInstanceOf(IOException.class);
        assertThat(script.calls).containsExactly("pay a", "refund paid a");
    }

    @Test
    public void stepThatHandlesTheOutage_keepsItsOwnOutcome() {
        script.code = () -> script.act(() -> {
            try {
                return downOnce(StoreOutageSuite::send);
            } catch (StoreException outage) {
                throw new StoreException("another store is down too", null);
            }
        });
        assertThatThrownBy(this::saga).isInstanceOf(StoreException.class);
        assertThat(script.calls).containsExactly("act", "revert unknown");
    }

    @Test
    public void keyThatTheDatabaseRejects_failsTheStep() {
        String key = new Random(1).ints(2000).mapToObj(Integer::toString).collect(Collectors.joining());
        script.code = () -> script.act(() -> Workflows.send("nap", key, "packed", true));
        assertThatThrownBy(this::saga).isInstanceOf(StoreException.class);
        assertThat(script.calls).containsExactly("act", "revert unknown");
    }
}
