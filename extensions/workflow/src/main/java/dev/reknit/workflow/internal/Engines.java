package dev.reknit.workflow.internal;

import dev.reknit.RefusedCallException;
import dev.reknit.Workflow;
import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Services;
import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.store.lifecycle.StoreClosings;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Simulation;
import dev.reknit.workflow.ChildRun;
import dev.reknit.workflow.Delivery;
import dev.reknit.workflow.RunSelection;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.engine.Engine;
import dev.reknit.workflow.internal.engine.Registration;
import dev.reknit.workflow.internal.engine.RunHandle;
import dev.reknit.workflow.internal.engine.Selection;
import dev.reknit.workflow.internal.engine.ServedWorkflow;
import dev.reknit.workflow.internal.engine.WorkflowSettings;
import dev.reknit.workflow.internal.execution.BodyRefusals;
import dev.reknit.workflow.internal.execution.DeferredCall;
import dev.reknit.workflow.internal.execution.Execution;
import dev.reknit.workflow.internal.execution.MapCall;
import dev.reknit.workflow.internal.execution.Operation;
import dev.reknit.workflow.internal.execution.Overrides;
import dev.reknit.workflow.internal.execution.StepCall;
import dev.reknit.workflow.internal.store.CallingThread;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStoreProvider;
import dev.reknit.workflow.internal.testing.EngineUnderTest;
import dev.reknit.workflow.internal.values.Failures;
import dev.reknit.workflow.internal.values.Misuses;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The engines of an environment, one for each store, and the implementation of {@link Workflows}. A woven call arrives
 * from {@link WorkflowLayers}; {@code ServedWorkflow} begins its run, {@code Execution} replays and extends the
 * history, and {@code StepCall} handles each step. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class Engines {
    /** Takes the call that the lambda of {@link #start} or {@link #sendOrStart} makes. */
    private static final ThreadLocal<@Nullable BiConsumer<ServedWorkflow, @Nullable Object[]>> STARTER =
            new ThreadLocal<>();

    private final Environment environment;
    private final Map<String, Engine> engines = new ConcurrentHashMap<>();

    /** Whether {@link #close} has been registered to run before the stores are closed. */
    private boolean closesWithStores;

    private Engines(Environment environment) {
        this.environment = environment;
    }

    private static Engines current() {
        return Environment.current().part(Engines.class, Engines::new);
    }

    /**
     * Returns the engines of the current environment or, if it has none, of the system environment. So a test with its
     * own environment also reaches the workflows that a container serves.
     */
    private static Map<String, Engine> visibleEngines() {
        Map<String, Engine> own = current().engines;
        return own.isEmpty() ? Environment.system().part(Engines.class, Engines::new).engines : own;
    }

    /**
     * Lets the virtual time of this thread's test also move the runs of the system environment, until the result is
     * closed. Returns null if the thread has no virtual time.
     */
    public static Environment.@Nullable Binding followTest() {
        Clock clock = Environment.current().clock();
        Simulation test = clock.simulation().orElse(null);
        if (test == null) {
            return null;
        }
        List<Environment.Binding> following =
                Environment.system().part(Engines.class, Engines::new).engines.values().stream()
                        .map(each -> ((EngineUnderTest) each.tests()).follow(clock, test))
                        .toList();
        return () -> following.forEach(Environment.Binding::close);
    }

    // ---- Serving workflows

    /** Registers the receiver of workflows: an object, or a class for static methods. */
    public static Registration register(Object receiver) {
        BodyRefusals.check("Workflows.serve");
        Class<?> type = receiver instanceof Class<?> given ? given : receiver.getClass();
        List<Method> methods = workflowMethods(type)
                // A class as the receiver serves only its static methods.
                .filter(each -> receiver != type || Modifier.isStatic(each.getModifiers()))
                .toList();
        if (methods.isEmpty()) {
            throw new IllegalArgumentException(type.getName()
                    + " has no @Workflow method to serve. Pass an object that has one, or a class with a static one");
        }
        Overrides.check(type);
        return current().serve(receiver, methods);
    }

    private synchronized Registration serve(Object receiver, List<Method> methods) {
        // Check every method before adding any, so that a rejected receiver serves nothing.
        Map<String, ServedWorkflow> all = new LinkedHashMap<>();
        for (Method method : methods) {
            if (!AnnotationLookup.of(method).isWoven()) {
                throw new IllegalStateException(method
                        + " is not woven, so its runs would not be recorded. Weave it with Reknit's build plugin, or start with its agent."
                        + " If the agent has rejected it, correct the error that the agent has logged");
            }
            Operation operation = Operation.of(method);
            Engine engine = getOrCreateEngine(operation.workflow().store(), operation.values.loader);
            ServedWorkflow other =
                    all.getOrDefault(operation.versionedName(), engine.served.get(operation.versionedName()));
            if (other != null && (other.receiver != receiver || !other.operation.method.equals(method))) {
                throw new IllegalStateException("The workflow " + operation.versionedName() + " is already served by "
                        + other.operation.method + ". Serve one receiver, or choose another name or version");
            }
            all.put(operation.versionedName(), other != null ? other : new ServedWorkflow(engine, operation, receiver));
        }
        all.values().forEach(each -> each.engine.add(each));
        return new Registration(List.copyOf(all.values()));
    }

    /** Returns whether a class declares or inherits a workflow. */
    public static boolean hasWorkflows(Class<?> type) {
        return workflowMethods(type).findAny().isPresent();
    }

    private static Stream<Method> workflowMethods(Class<?> type) {

        return Overrides.methods(type)
                .filter(each -> !Modifier.isAbstract(each.getModifiers()))
                .filter(each -> AnnotationLookup.of(each).annotation(Workflow.class) != null)
                .filter(each -> Overrides.target(each, type).equals(each));
    }

    private Engine getOrCreateEngine(String name, @Nullable ClassLoader loader) {
        Engine engine = engines.get(name);
        if (engine == null) {
            WorkflowSettings settings = WorkflowSettings.of(Stores.of(environment), name, loader);
            engine = new Engine(name, openStore(name, loader), settings, environment, EngineUnderTest::new);
            engines.put(name, engine);
        }
        return engine;
    }

    private RunStore openStore(String name, @Nullable ClassLoader loader) {
        Stores stores = Stores.of(environment);
        if (!closesWithStores) {
            closesWithStores = true;
            stores.drainFirst(this::close);
        }
        // FolderRunStore also serves an unshared database. A replicated or shared store needs a provider.
        if (stores.replicated(name, loader) == null && stores.shared(name, loader) == null) {
            stores.named(name, loader); // Opens the store, with the application's class loader.
            StoreClosings.of(environment).addEngine(name, () -> close(name));
            return new FolderRunStore(name);
        }
        for (RunStoreProvider each : Services.of(RunStoreProvider.class, loader)) {
            RunStore store = each.open(name);
            if (store != null) {
                return store;
            }
        }
        throw new IllegalStateException("The store " + name
                + " cannot hold workflows. Use a folder, an unshared database or shared PostgreSQL");
    }

    private synchronized void close(String store) {
        Engine engine = engines.get(store);
        if (engine != null) {
            try {
                engine.close();
            } finally {
                engines.remove(store);
            }
        }
    }

    private synchronized void close() {
        try {
            engines.values().forEach(Engine::close);
        } finally {
            engines.clear();
        }
    }

    // ---- Starting runs

    /**
     * Handles the application's call of a workflow method. Within a body, the call is only captured, for a child or a
     * continuation. Within {@link #start} or {@link #sendOrStart}, it is passed to that method. Otherwise it waits for
     * the run's outcome.
     */
    static @Nullable Object call(Operation workflow, @Nullable Object self, @Nullable Object[] arguments) {
        Engine engine = visibleEngines().get(workflow.workflow().store());
        ServedWorkflow served = engine == null ? null : engine.served.get(workflow.versionedName());
        if (served == null
                || (self != null && self != served.receiver)
                || !served.operation.method.equals(workflow.method)) {
            throw new RefusedCallException(
                    workflow.name()
                            + " is called on a receiver that is not served, so its run could not resume. Pass the receiver to Workflows.serve first");
        }
        if (inBody()) {
            return DeferredCall.note(served, arguments);
        }
        BiConsumer<ServedWorkflow, @Nullable Object[]> starter = STARTER.get();
        if (starter == null) {
            if (UndoLog.current() != null || CallingThread.inTransaction()) {
                throw new RefusedCallException(workflow.name()
                        + " is called in a transaction, which cannot roll back its steps. Use Workflows.start");
            }
            return served.begin(arguments, /* direct= */ true).await(Long.MAX_VALUE, served.engine.settings.executes());
        }
        starter.accept(served, arguments);
        return Failures.zero(workflow.method.getReturnType());
    }

    /** Rejects a write within a checkpointed call or foreign transaction, whose rollback would not undo it. */
    private static void checkCanCommit(String subject) {
        if (!CallingThread.inOwnTransaction() && (UndoLog.current() != null || CallingThread.inTransaction())) {
            throw new RefusedCallException(
                    subject
                            + " cannot commit with the surrounding call. Use an @Atomic method, or a transaction of an AtomicDataSource");
        }
    }

    /** Implements {@link Workflows#start}. */
    public static WorkflowRun start(Workflows.Call call) {
        BodyRefusals.check("Workflows.start");
        return intercept("start", call, (served, arguments) -> served.begin(arguments, /* direct= */ false));
    }

    /** Runs the lambda of an API method, and applies an action to the one call of a workflow that it makes. */
    private static <T> T intercept(
            String method, Workflows.Call call, BiFunction<ServedWorkflow, @Nullable Object[], T> action) {
        BiConsumer<ServedWorkflow, @Nullable Object[]> outer = STARTER.get();
        List<T> results = new ArrayList<>(1);
        STARTER.set((served, arguments) -> {
            if (!results.isEmpty()) {
                throw new RefusedCallException(
                        "Workflows." + method + " has already started a run. Call it once for each");
            }
            checkCanCommit("The start of " + served.operation.name());
            results.add(action.apply(served, arguments));
        });
        try {
            call.run();
        } catch (Exception failure) {
            throw CallingThread.<RuntimeException>rethrow(failure);
        } finally {
            STARTER.set(outer);
        }
        if (results.isEmpty()) {
            throw new Misuse.Argument(
                    "Workflows." + method + " has started nothing. Pass a call of a woven @Workflow method");
        }
        return results.get(0);
    }

    // ---- Calls of a body

    /** Implements {@link Workflows#map}. */
    @SuppressWarnings({"unchecked", "NullAway"
    }) // The function gets the items of the list, and the list has its results.
    public static <T extends @Nullable Object, R extends @Nullable Object> List<R> map(
            List<? extends T> items, int concurrency, Workflows.ItemFunction<T, R, ?> function) {
        return (List<R>) MapCall.run(
                requireBody("map"),
                items,
                concurrency,
                item -> function.apply((T) item),
                function,
                /* keepsResults= */ true);
    }

    /** Implements {@link Workflows#forEach}. */
    @SuppressWarnings({"unchecked", "NullAway"}) // The action gets the items of the list.
    public static <T extends @Nullable Object> void forEach(
            List<? extends T> items, int concurrency, Workflows.ItemAction<T, ?> action) {
        MapCall.Function adapted = item -> {
            action.accept((T) item);
            return null;
        };
        List<?> _ = MapCall.run(requireBody("forEach"), items, concurrency, adapted, action, /* keepsResults= */ false);
    }

    /** Implements {@link Workflows#sleep}. */
    public static void sleep(Duration duration) {
        requireBody("sleep").waits.sleep(duration);
    }

    /** Implements {@link Workflows#receive}. */
    public static <T> Optional<T> receive(String name, Class<T> type, Duration timeout) {
        return requireBody("receive")
                .waits
                .receive(Misuses.checkedMessageName(name), Objects.requireNonNull(type, "type"), timeout);
    }

    /** Implements {@link Workflows#reply}. */
    public static void reply(String name, Object value) {
        Objects.requireNonNull(value, "The reply is null. Reply with a value, such as true");
        requireBody("reply").waits.reply(Misuses.checkedMessageName(name), value);
    }

    /** Implements {@link Workflows#patched(String, boolean)}. */
    public static boolean patched(String name, boolean enabled) {
        if (Misuses.isInvalidName(name)) {
            throw new Misuse.Argument("The name of a patch must have 1 to " + Misuses.MAX_NAME_LENGTH
                    + " characters, and no control characters or unpaired surrogates. Use a constant");
        }
        return requireBody("patched").patches.isPatched(name, enabled);
    }

    /** Implements {@link Workflows#isReplaying}. */
    public static boolean isReplaying() {
        Execution execution = Execution.current();
        return execution != null && !execution.isLive();
    }

    /** Implements {@link Workflows#startChild}. */
    public static <T extends @Nullable Object> ChildRun<T> startChild(Callable<T> call) {
        return requireBody("startChild").children.start(call);
    }

    /** Implements {@link Workflows#awaitFirst}. */
    public static <C extends ChildRun<?>> Optional<C> awaitFirst(Collection<C> children, Duration timeout) {
        return requireBody("awaitFirst").children.awaitFirst(children, timeout);
    }

    /** Implements {@link Workflows#publish}. */
    public static void publish(Object value) {
        requireBody("publish")
                .waits
                .publish(Objects.requireNonNull(
                        value, "The published value is null. Publish a value, such as a string"));
    }

    /** Implements {@link Workflows#continueWith}, and returns the error that the caller must throw. */
    public static Error continueWith(Workflows.Call call) {
        return requireBody("continueWith").continuation.request(call);
    }

    private static Execution requireBody(String method) {
        Execution execution = Execution.current();
        if (execution == null) {
            throw new Misuse.Place("Workflows." + method
                    + " is called outside of a workflow's body. Call it in a @Workflow method, between steps");
        }
        if (execution.itemPosition() != 0) {
            throw new Misuse.Place("Workflows." + method + " is called by the function of a map, which may only call"
                    + " one step. Call it before or after the map, or start a child run for each item");
        }
        return execution;
    }

    // ---- Messages and queries

    /** Implements {@link Workflows#send}. */
    public static Delivery send(String workflow, Object key, String name, Object payload, String id) {
        checkMessage("send", payload, id);
        checkCanCommit("The message for " + workflow);
        return newestVersion(workflow)
                .send(Operation.keyText(workflow, key), Misuses.checkedMessageName(name), payload, id);
    }

    /** Implements {@link Workflows#sendOrStart}. */
    public static Delivery sendOrStart(Workflows.Call call, String name, Object payload, String id) {
        checkMessage("sendOrStart", payload, id);
        return intercept("sendOrStart", call, (served, arguments) -> {
            if (!served.operation.hasKey()) {
                throw new Misuse.Argument("Workflows.sendOrStart cannot address " + served.operation.name()
                        + ", which has no key. Annotate one of its parameters with @Key");
            }
            return served.sendOrStart(arguments, Misuses.checkedMessageName(name), payload, id);
        });
    }

    private static void checkMessage(String method, Object payload, String id) {
        BodyRefusals.check("Workflows." + method);
        Misuses.checkMessage(payload, id);
    }

    /** Implements {@link Workflows#isCancelled}. */
    public static boolean isCancelled() {
        return StepCall.isCurrentUnwanted();
    }

    /** Implements {@link Workflows#runs}. */
    public static RunSelection runs() {
        BodyRefusals.check("Workflows.runs");
        List<Engine> engines = List.copyOf(visibleEngines().values());
        if (engines.isEmpty()) {
            throw new IllegalStateException("No workflow is served, so no store is open. Call Workflows.serve first");
        }
        return new Selection(
                engines,
                /* name= */ "",
                /* state= */ null,
                /* keyPart= */ "",
                Long.MIN_VALUE,
                Contexts.storableTenant());
    }

    /** Implements {@link Workflows#stepKey}. */
    public static String stepKey() {
        return StepCall.currentKey();
    }

    /** Implements {@link Workflows#find}. */
    public static Optional<WorkflowRun> find(String name, Object key) {
        BodyRefusals.check("Workflows.find");
        ServedWorkflow served = newestVersion(name);
        return Optional.ofNullable(served.engine.store.find(name, Operation.keyText(name, key)))
                .filter(run -> run.isVisibleTo(Contexts.storableTenant()))
                .map(run -> new RunHandle(served, run, null));
    }

    /** Returns the newest served version of a workflow; throws if none is served. */
    private static ServedWorkflow newestVersion(String name) {
        return served().filter(each -> each.operation.name().equals(name))
                .max(Comparator.comparingInt(each -> each.operation.workflow().version()))
                .orElseThrow(() -> new Misuse.Argument("No workflow " + name
                        + " is served. Use its name, by default Class.method, after Workflows.serve"));
    }

    static Stream<ServedWorkflow> served() {
        return visibleEngines().values().stream().flatMap(each -> each.served.values().stream());
    }

    /** Returns whether a step that this thread calls now is recorded. */
    public static boolean inBody() {
        return Execution.current() != null;
    }

    /** Returns the open stores by name. */
    public static Map<String, RunStore> stores() {
        Map<String, RunStore> stores = new TreeMap<>();
        visibleEngines().forEach((name, engine) -> stores.put(name, engine.store));
        return stores;
    }
}
