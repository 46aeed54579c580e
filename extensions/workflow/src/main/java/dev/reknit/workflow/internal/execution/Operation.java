package dev.reknit.workflow.internal.execution;

import dev.reknit.Atomic;
import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.RefusedCallException;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.RunTracing;
import dev.reknit.runtime.config.Durations;
import dev.reknit.workflow.internal.Misuse;
import dev.reknit.workflow.internal.values.Values;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A workflow or step method, with the values of its annotations. Thread-safe. */
public final class Operation {
    private static final ClassValue<Map<Method, Operation>> CACHE = new ClassValue<>() {
        @Override
        protected Map<Method, Operation> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    public final Method method;
    public final Values values;

    /** Whether the method is {@link Atomic} or {@link Journaled}. */
    final boolean atomic;

    /** The method that compensates this step; null if there is none. */
    final @Nullable Method undo;

    /** The simple name of the class, a dot and the name of the method. */
    final String label;

    /** The library that traces the runs of this workflow; null if there is none. */
    final @Nullable RunTracing tracing;

    private final @Nullable Workflow workflow;
    private final @Nullable Step step;

    /** The index of the {@link Key} parameter; -1 if there is none. */
    private final int keyIndex;

    private final MethodHandle handle;
    private final Map<Class<?>, Values> encodingsByType = new ConcurrentHashMap<>();

    private Operation(Method method) {
        AnnotationLookup annotationLookup = AnnotationLookup.of(method);
        this.method = method;
        label = label(method);
        workflow = annotationLookup.annotation(Workflow.class);
        step = annotationLookup.annotation(Step.class);
        atomic = annotationLookup.annotation(Atomic.class) != null
                || annotationLookup.annotation(Journaled.class) != null;
        Retry retry = annotationLookup.annotation(Retry.class);
        if (atomic
                && method.getReturnType() != void.class
                && ((retry != null && !retry.on().isEmpty()) || annotationLookup.annotation(Classify.class) != null)) {
            throw new RefusedCallException(method
                    + " commits its result, so Retry.on or @Classify cannot reject it. Throw an exception instead");
        }
        keyIndex = IntStream.range(0, method.getParameterCount())
                .filter(i -> method.getParameters()[i].isAnnotationPresent(Key.class))
                .findFirst()
                .orElse(-1);
        undo = step == null || step.undo().isEmpty() ? null : Overrides.findUndo(method, step.undo());
        if (atomic && undo != null && annotationLookup.annotation(Fallback.class) != null) {
            throw new RefusedCallException(method + " would be undone after a rollback that its @Fallback hides."
                    + " Catch the exception in the workflow instead");
        }
        handle = handle(method);
        values = new Values(method);
        tracing = workflow == null ? null : RunTrace.find(values.loader);
    }

    public static Operation of(Method method) {
        Map<Method, Operation> known = CACHE.get(method.getDeclaringClass());
        Operation operation = known.get(method);
        if (operation == null) {
            operation = new Operation(method);
            known.put(method, operation);
        }
        return operation;
    }

    /** Returns the stored name of a method's workflow; null if it is no workflow. */
    public static @Nullable String workflowName(Method method) {
        Workflow workflow = AnnotationLookup.of(method).annotation(Workflow.class);
        if (workflow == null) {
            return null;
        }
        return workflow.name().isEmpty() ? label(method) : workflow.name();
    }

    private static String label(Method method) {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName();
    }

    private static MethodHandle handle(Method method) {
        Class<?> owner = method.getDeclaringClass();
        OpenPackages.share(owner);
        Operation.class.getModule().addReads(owner.getModule());
        try {
            MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(owner, MethodHandles.lookup());
            MethodHandle direct = Modifier.isStatic(method.getModifiers())
                    ? MethodHandles.dropArguments(lookup.unreflect(method).asFixedArity(), 0, Object.class)
                    : lookup.unreflectSpecial(method, owner).asFixedArity();
            return direct.asSpreader(Object[].class, method.getParameterCount());
        } catch (IllegalAccessException closed) {
            throw new IllegalStateException(method + " is not accessible: " + OpenPackages.cure(owner), closed);
        }
    }

    /** Calls exactly this method, not an override, through its policies. */
    @Nullable
    Object invoke(@Nullable Object self, @Nullable Object[] arguments) throws Throwable {
        return (Object) handle.invoke(self, arguments);
    }

    public boolean isWorkflow() {
        return workflow != null;
    }

    public boolean isStep() {
        return step != null;
    }

    public Workflow workflow() {
        return Objects.requireNonNull(workflow);
    }

    public String name() {
        return workflow().name().isEmpty() ? label : workflow().name();
    }

    /** Returns the name with the version, in the format of {@code StoredRun.workflow}. */
    public String versionedName() {
        return name() + "#" + workflow().version();
    }

    String stepName() {
        return step == null || step.name().isEmpty() ? method.getName() : step.name();
    }

    static long retentionMillis(String duration, String attribute) {
        return Math.min(Durations.parse(duration, ChronoUnit.MILLIS, attribute), Execution.FOREVER_MILLIS);
    }

    /** Returns the encoding for messages of a type. */
    public Values valuesOf(Class<?> type) {
        return encodingsByType.computeIfAbsent(type, _ -> new Values(values.loader, Stream.of(type)));
    }

    public boolean hasKey() {
        return keyIndex >= 0;
    }

    /** Returns the key of the run for a call: its {@link Key} argument, or a random one if the method declares none. */
    public String key(@Nullable Object[] arguments) {
        return keyIndex < 0 ? UUID.randomUUID().toString() : keyText(name(), arguments[keyIndex]);
    }

    /** Returns the stored forms of all keys if the key is an enum; otherwise none. */
    public List<String> enumKeys() {
        Object[] constants = keyIndex < 0 ? null : method.getParameterTypes()[keyIndex].getEnumConstants();
        return constants == null
                ? List.of()
                : Stream.of(constants).map(each -> keyText(name(), each)).toList();
    }

    /** Returns the stored form of a key. The name of the workflow serves only the error message. */
    public static String keyText(String workflow, @Nullable Object key) {
        if (key instanceof Enum<?> constant) {
            return constant.name();
        }
        if (key instanceof String || key instanceof Number || key instanceof UUID || key instanceof Character) {
            return key.toString();
        }
        throw Misuse.wrongArgument("The @Key of " + workflow + " is "
                + (key == null ? "null" : "a " + key.getClass().getName())
                + ". Pass a string, a number, a UUID or an enum constant");
    }
}
