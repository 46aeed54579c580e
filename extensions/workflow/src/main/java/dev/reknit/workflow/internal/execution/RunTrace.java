package dev.reknit.workflow.internal.execution;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.RunTracing;
import dev.reknit.runtime.RunTracing.Span;
import dev.reknit.runtime.RunTracing.Tracer;
import dev.reknit.runtime.context.ContextCarrier.Restored;
import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.internal.Providers;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.history.WaitRecords;
import dev.reknit.workflow.internal.values.TraceContexts;
import java.util.HashMap;
import java.util.Map;
import java.util.ServiceConfigurationError;
import org.jspecify.annotations.Nullable;

/**
 * Adds the spans of one execution to the trace of its run. Does nothing unless the application has a tracer.
 *
 * <p>A span is exported when it ends, so one for the whole run or execution would be lost with its process. A run
 * therefore begins with a span that ends at once. Its context is stored with the arguments, and it is the parent of all
 * other spans of the run. Only live work gets a span, so a replay adds none.
 */
public final class RunTrace {
    private static final String NONE = "";

    private final Execution execution;

    /** Null unless this execution is traced. */
    private @Nullable Tracer tracer;

    /** The parent of the run's spans; empty if the run has none yet. */
    private String context = NONE;

    private @Nullable Restored entered;

    RunTrace(Execution execution) {
        this.execution = execution;
    }

    /** Returns the tracing library that a class loader has; null if there is none. */
    static @Nullable RunTracing find(@Nullable ClassLoader loader) {
        try {
            Providers<RunTracing> all = new Providers<>(RunTracing.class, loader);
            return all.hasNext() ? all.next().get() : null;
        } catch (ServiceConfigurationError | LinkageError broken) {
            ErrorStream.print(RuntimeCode.SERVICE_PROVIDER_SKIPPED.with("RunTracing", broken));
            return null;
        }
    }

    /** Returns whether the runs of a workflow are traced. */
    public static boolean isOn(Operation workflow, Environment environment) {
        return tracer(workflow, environment) != null;
    }

    private static @Nullable Tracer tracer(Operation workflow, Environment environment) {
        return workflow.tracing == null ? null : workflow.tracing.tracer(environment);
    }

    // ---- Callers

    /** Adds the span of a start to the caller's trace, and returns its context. */
    public static String start(WorkflowVersion workflow, String key) {
        return ofCaller(workflow, key, "start " + workflow.operation.name());
    }

    /** Adds the span of a message to the sender's trace, and returns its context. */
    public static String send(WorkflowVersion workflow, String key, String topic) {
        return ofCaller(workflow, key, "send " + topic);
    }

    private static String ofCaller(WorkflowVersion workflow, String key, String name) {
        Tracer tracer = tracer(workflow.operation, workflow.owner.environment());
        return tracer == null
                ? NONE
                : ended(tracer.begin(name, /* parent= */ null, NONE, attributes(workflow.operation.name(), key)));
    }

    // ---- The execution

    /** Joins the trace of the run, once its history is loaded. The body of a direct call stays in the caller's span. */
    void enter() {
        Tracer found = tracer(execution.workflow, execution.engine.environment());
        if (found != null && execution.history().size() > 0) {
            tracer = found;
            Continuation continuation = execution.continuation;
            context = TraceContexts.in(continuation.start(execution.history()).payload(), continuation.startOffset());
            entered = execution.background ? found.enter(context) : null;
        }
    }

    void leave() {
        if (entered != null) {
            entered.close();
        }
    }

    /** Begins the span of an attempt; returns null unless this execution is traced. */
    @Nullable
    Span attempt(String step, boolean isUndo, int number) {
        return tracer == null
                ? null
                : begin(tracer, (isUndo ? "undo " : "step ") + step, NONE, Map.of("reknit.attempt", number));
    }

    /** Adds the span of a receipt, with a link to the span of the sender. */
    void received(String topic, StoredRecord message) {
        if (tracer != null) {
            String sender = TraceContexts.in(message.payload(), WaitRecords.ID_BYTES);
            begin(tracer, "receive " + topic, sender, Map.of()).end(NONE);
        }
    }

    /** Adds the span with which a child begins, and returns its context. */
    String startChild(String workflow, String key) {
        return tracer == null
                ? NONE
                : ended(tracer.begin("start " + workflow, parent(tracer), NONE, attributes(workflow, key)));
    }

    /** Begins the linked trace of a continuation, so that a run without an end has traces of a limited size. */
    String continueInNewTrace() {
        return tracer == null ? NONE : beginTrace(tracer, "continue ", context);
    }

    /** Adds the span of the run's end or block. {@code errorType} is empty unless the run has failed or is blocked. */
    void stopped(RunState state, String errorType) {
        if (tracer != null) {
            String name = (state == RunState.BLOCKED ? "block " : "end ") + execution.run.name();
            begin(tracer, name, NONE, Map.of("reknit.state", state.name())).end(errorType);
        }
    }

    private Span begin(Tracer by, String name, String link, Map<String, Object> further) {
        Map<String, Object> all = new HashMap<>(further);
        all.putAll(attributes(execution.run.name(), execution.run.key()));
        return by.begin(name, parent(by), link, all);
    }

    /** Returns the context of the run. If its starter has stored none, this execution gets a trace of its own. */
    private String parent(Tracer by) {
        if (context.isEmpty()) {
            context = beginTrace(by, "resume ", NONE);
        }
        return context;
    }

    private String beginTrace(Tracer by, String verb, String link) {
        String workflow = execution.run.name();
        return ended(by.begin(verb + workflow, /* parent= */ NONE, link, attributes(workflow, execution.run.key())));
    }

    private static Map<String, Object> attributes(String workflow, String key) {
        String tenant = Contexts.tenant();
        return tenant.isEmpty()
                ? Map.of("reknit.workflow", workflow, "reknit.key", key)
                : Map.of("reknit.workflow", workflow, "reknit.key", key, "reknit.tenant", tenant);
    }

    private static String ended(Span span) {
        span.end(NONE);
        return span.context();
    }
}
