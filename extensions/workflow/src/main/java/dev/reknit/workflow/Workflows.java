package dev.reknit.workflow;

import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.engine.Registration;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Serves, starts and finds runs of {@link dev.reknit.Workflow} methods, and sends messages to them. Thread-safe. */
public final class Workflows {
    private Workflows() {}

    /** The registration of a receiver: the object on which the runs of its workflows execute. */
    public interface Serving extends AutoCloseable {
        /** Stops serving. Steps in progress finish, and their runs resume wherever the workflow is served next. */
        @Override
        void close();
    }

    /** A call of one workflow method. */
    @FunctionalInterface
    public interface Call {
        /** Calls the method. Its body executes later, so this call returns only null, zero or false. */
        void run() throws Exception;
    }

    /**
     * The work for one item of {@link #map}.
     *
     * @param <T> the item
     * @param <R> its result
     * @param <X> the checked exception of its step
     */
    @FunctionalInterface
    public interface ItemFunction<T extends @Nullable Object, R extends @Nullable Object, X extends Exception> {
        /** Calls at most one step, and returns the result of the item. */
        R apply(T item) throws X;
    }

    /**
     * The work for one item of {@link #forEach}.
     *
     * @param <T> the item
     * @param <X> the checked exception of its step
     */
    @FunctionalInterface
    public interface ItemAction<T extends @Nullable Object, X extends Exception> {
        /** Calls at most one step. */
        void accept(T item) throws X;
    }

    /**
     * Makes an object the receiver of its workflows, and resumes their unfinished runs.
     *
     * @param receiver a fully initialized object, or a class for static methods
     */
    public static Serving serve(Object receiver) {
        Registration registration = Engines.register(receiver);
        registration.resume();
        return registration;
    }

    /**
     * Records a run, which executes in the background. In a transaction, the run exists only if the transaction
     * commits. If the key is in use, returns the existing run, unless that run is cancelled. A cancelled run is
     * replaced, after waiting up to 10 seconds for it to end.
     */
    public static WorkflowRun start(Call call) {
        return Engines.start(call);
    }

    /**
     * Runs a step for each item of a list, from a workflow's body. The items start in their order, on virtual threads.
     * Each has the step's policies, its own {@link #stepKey} and its own compensation. After a crash, only the
     * unfinished items run.
     *
     * <pre>{@code
     * List<String> summaries = Workflows.map(chapters, 8, this::summarize);
     * }</pre>
     *
     * <p>If the function throws, no further item starts. The running ones finish, and this method then throws the
     * exception of the first failed item in the list.
     *
     * @param items at most a million
     * @param concurrency the number of items that may run at a time, from 1 to 1,000
     * @param function calls at most one step, and no other method that needs a body. It is replayed like the body, and
     *     must not change data that several items share
     * @return the unmodifiable results, in the order of the items
     */
    public static <T extends @Nullable Object, R extends @Nullable Object, X extends Exception> List<R> map(
            List<? extends T> items, int concurrency, ItemFunction<T, R, X> function) throws X {
        return Engines.map(items, concurrency, function);
    }

    /** Like {@link #map}, for a step without a result. */
    public static <T extends @Nullable Object, X extends Exception> void forEach(
            List<? extends T> items, int concurrency, ItemAction<T, X> action) throws X {
        Engines.forEach(items, concurrency, action);
    }

    /**
     * Starts a child run from a workflow's body, exactly once. It executes in the background, beside its parent. If the
     * parent fails or is cancelled, its unfinished children are cancelled. A child that is done is not compensated; to
     * reverse its work, call a step with an undo method before starting it.
     *
     * <pre>{@code
     * ChildRun<Integer> text = Workflows.startChild(() -> countPages("text.pdf"));
     * ChildRun<Integer> index = Workflows.startChild(() -> countPages("index.pdf"));
     * return text.await() + index.await();
     * }</pre>
     *
     * @param call of one workflow method of the same store. A key that is in use blocks the parent
     */
    public static <T extends @Nullable Object> ChildRun<T> startChild(Callable<T> call) {
        return Engines.startChild(call);
    }

    /** Like {@link #startChild(Callable)}, for a workflow without a result. */
    public static ChildRun<@Nullable Void> startChild(Call call) {
        return Engines.<@Nullable Void>startChild(() -> {
            call.run();
            return null;
        });
    }

    /**
     * Waits in a workflow's body until one of some children has ended, with a result or not. The others go on.
     *
     * @return the child that has ended first, whose {@link ChildRun#await} no longer waits; empty after the timeout
     */
    public static <C extends ChildRun<?>> Optional<C> awaitFirst(Collection<C> children, Duration timeout) {
        return Engines.awaitFirst(children, timeout);
    }

    /**
     * Records a value in a workflow's body, which {@link WorkflowRun#published} returns until the next one. Operators
     * see its {@code toString()}.
     *
     * @param value of any type that a step can return
     */
    public static void publish(Object value) {
        Engines.publish(value);
    }

    /**
     * Leaves a workflow's body, and continues its run with other arguments and a fresh history. The run keeps its key,
     * its unread messages and its published value, and its callers go on waiting. Its steps so far are no longer
     * compensated, and its children go on alone.
     *
     * @param call of the same workflow, in any version, with the same key
     * @return never; the type only allows {@code return Workflows.continueWith(...)}
     */
    @SuppressWarnings("TypeParameterUnusedInFormals") // Nothing is returned.
    public static <T> T continueWith(Call call) {
        throw Engines.continueWith(call);
    }

    /** Waits in a workflow's body. The due time survives restarts. */
    public static void sleep(Duration duration) {
        Engines.sleep(duration);
    }

    /**
     * Waits in a workflow's body for the next message with a name. Each message is received once, in the order of
     * sending. The timeout survives restarts, and a message that is sent after it has expired is left for the next
     * call.
     *
     * @param type of the payload; a message of another type blocks the run
     * @param timeout zero to take a message without waiting; negative for a deadline that has passed, so that only the
     *     messages sent before it are received
     * @return the payload; empty after the timeout
     */
    public static <T> Optional<T> receive(String name, Class<T> type, Duration timeout) {
        return Engines.receive(name, type, timeout);
    }

    /**
     * Answers, in a workflow's body, the latest message with a name that {@link #receive} has returned. The reply is
     * recorded, and {@link WorkflowRun#ask} then returns it. A second reply, or one without a message, blocks the run.
     *
     * <pre>{@code
     * Card card = Workflows.receive("card", Card.class, Duration.ofHours(1)).orElseThrow();
     * Workflows.reply("card", charge(card));
     * }</pre>
     *
     * @param value of any type that a step can return
     */
    public static void reply(String name, Object value) {
        Engines.reply(name, value);
    }

    /**
     * Returns whether the current run takes a change of its workflow's body, so that one method serves old and new
     * runs. A run takes the patch when it first reaches this call, unless it may have passed this point under code
     * without the patch. The answer is recorded, and is the same for each call with that name in the run. In a shared
     * store, a process whose code lacks the patch leaves such a run to the others.
     *
     * <pre>{@code
     * reserve(order);
     * if (Workflows.patched("screening")) {
     *     screen(order);
     * }
     * }</pre>
     *
     * @param name identifies the change within its workflow
     */
    public static boolean patched(String name) {
        return Engines.patched(name, /* enabled= */ true);
    }

    /**
     * Like {@link #patched(String)}, with a switch that stops the rollout.
     *
     * @param enabled whether further runs take the patch; it may change at any time, and differ between processes. Runs
     *     that have taken the patch keep it
     */
    public static boolean patched(String name, boolean enabled) {
        return Engines.patched(name, enabled);
    }

    /**
     * Returns whether the body of a workflow is repeating code that it has executed before, for example to omit a log
     * line. Steps and their arguments must not depend on the answer. Returns false in a step, and outside of a run.
     */
    public static boolean isReplaying() {
        return Engines.isReplaying();
    }

    /**
     * Sends a message to the run of a served workflow. The message is durable on return, or commits with the
     * surrounding transaction. If the run does not exist yet, the message is kept for it for the time given by
     * {@link dev.reknit.Workflow#keep}, by default 24 hours.
     *
     * @param payload a value of any type that a step can return
     */
    public static Delivery send(String workflow, Object key, String name, Object payload) {
        return Engines.send(workflow, key, name, payload, UUID.randomUUID().toString());
    }

    /**
     * Sends a message unless the run has already been sent one with the same name and id.
     *
     * @param id such as the id of a webhook's event, or {@link #stepKey}
     * @see #send(String, Object, String, Object)
     */
    public static Delivery send(String workflow, Object key, String name, Object payload, String id) {
        return Engines.send(workflow, key, name, payload, id);
    }

    /**
     * Sends a message to the key of a call, and starts a run with that call if the key has no unfinished run. The
     * message is durable on return, or commits with the surrounding transaction. It is received exactly once: if the
     * current run ends without reading it, it starts the next one. If a run that it has started reads no such message
     * at all, it is reported, and retained for a later run.
     *
     * <pre>{@code
     * Workflows.sendOrStart(() -> index(document), "edit", edit);
     * }</pre>
     *
     * <p>A run that is done is replaced at once, with its outcome. While a failed or abandoned run holds the key, the
     * message waits; see {@link dev.reknit.Workflow#restartFailed}.
     *
     * @param call of one workflow method that has a key. Its other arguments count only if this message starts a run
     * @param payload a value of any type that a step can return
     * @return {@link Delivery#ACCEPTED}
     */
    public static Delivery sendOrStart(Call call, String name, Object payload) {
        return Engines.sendOrStart(call, name, payload, UUID.randomUUID().toString());
    }

    /**
     * Like {@link #sendOrStart(Call, String, Object)}, unless this method has already sent the key a message with the
     * same name and id. An id counts across runs, until {@link dev.reknit.Workflow#keep} after its receipt, by
     * default 24 hours.
     *
     * @param id such as the id of a webhook's event, or {@link #stepKey}
     * @return {@link Delivery#ACCEPTED} or {@link Delivery#DUPLICATE}
     */
    public static Delivery sendOrStart(Call call, String name, Object payload, String id) {
        return Engines.sendOrStart(call, name, payload, id);
    }

    /**
     * Returns whether the current step should stop early, because its run was cancelled or abandoned, or another
     * process has taken the run over. Reads the store at most five times a second. Returns false outside of a run, and
     * in an undo method unless this process has lost the run.
     */
    public static boolean isCancelled() {
        return Engines.isCancelled();
    }

    /** Selects all runs, to narrow them down, list them or change them in bulk. */
    public static RunSelection runs() {
        return Engines.runs();
    }

    /**
     * Returns the idempotency key of the current step: the same in each attempt and process, and in its undo method.
     */
    public static String stepKey() {
        return Engines.stepKey();
    }

    /** Finds a run of a served workflow. */
    public static Optional<WorkflowRun> find(String name, Object key) {
        return Engines.find(name, key);
    }
}
