package dev.reknit.springai;

import dev.reknit.Idempotent;
import dev.reknit.RefusedCallException;
import dev.reknit.Step;
import dev.reknit.runtime.AnnotationLookup;
import java.lang.reflect.Method;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.model.ToolContext;
import org.springframework.ai.tool.ToolCallback;
import org.springframework.ai.tool.definition.ToolDefinition;
import org.springframework.ai.tool.execution.ToolExecutionException;
import org.springframework.ai.tool.metadata.ToolMetadata;
import org.springframework.ai.tool.method.MethodToolCallback;

/** A tool whose calls are steps of the workflow that makes them. */
record RecordedTool(ToolCallback tool) implements ToolCallback {

    /** Rejects a tool that a replay of the body would execute again, unless that is declared to be safe. */
    static void checkReplayable(ToolCallback tool) {
        if (tool instanceof RecordedTool) {
            return;
        }
        String remedy = "wrap it by ResilientChatModel.step(tool)";
        if (tool instanceof MethodToolCallback) {
            Method method = Provider.part(tool, Method.class);
            AnnotationLookup annotations = AnnotationLookup.of(method);
            Idempotent declared = annotations.annotation(Idempotent.class);
            if (annotations.annotation(Step.class) != null || (declared != null && declared.value())) {
                return;
            }
            remedy = "add @Step to " + method.getDeclaringClass().getName() + "." + method.getName()
                    + ", or @Idempotent if it only computes, waits and calls steps";
        }
        throw new RefusedCallException("Each replay of the workflow would repeat the tool "
                + tool.getToolDefinition().name() + "; " + remedy);
    }

    @Override
    public ToolDefinition getToolDefinition() {
        return tool.getToolDefinition();
    }

    @Override
    public ToolMetadata getToolMetadata() {
        return tool.getToolMetadata();
    }

    @Override
    public String call(String input) {
        return call(input, /* context= */ null);
    }

    @Override
    public String call(String input, @Nullable ToolContext context) {
        try {
            return new Call(tool, context).make(getToolDefinition().name(), input);
        } catch (ToolExecutionException recorded) {
            // The copy that the body gets has no definition.
            throw new ToolExecutionException(
                    getToolDefinition(), Objects.requireNonNullElse(recorded.getCause(), recorded));
        }
    }

    /** The receiver of the step, which is not recorded. */
    record Call(ToolCallback tool, @Nullable ToolContext context) {
        @Step(name = "tool")
        String make(String name, String input) {
            return tool.call(input, context);
        }
    }
}
