package dev.reknit.springai;

import dev.reknit.runtime.context.ContextCarrier.Captured;
import dev.reknit.runtime.context.Contexts;
import dev.reknit.workflow.internal.execution.Execution;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.DefaultChatOptionsBuilder;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.model.tool.DefaultStructuredOutputChatOptions;
import org.springframework.ai.model.tool.DefaultToolCallingChatOptions;
import org.springframework.ai.model.tool.StructuredOutputChatOptions;
import org.springframework.ai.model.tool.ToolCallingChatOptions;
import org.springframework.ai.tool.ToolCallback;

/**
 * The options of one request to a pool. The portable ones apply to each member. The options of a provider's own class
 * are kept aside for the members of that provider, and so is a model that they name.
 *
 * <p>They also remember the thread that has begun the request. {@code ChatClient} asks for them on that thread, but may
 * call {@code stream} on another, which has neither the tenant nor the workflow.
 */
final class PoolOptions extends DefaultToolCallingChatOptions implements StructuredOutputChatOptions {

    private static final Set<Class<?>> PORTABLE_BUILDERS = Set.of(
            DefaultChatOptionsBuilder.class,
            DefaultToolCallingChatOptions.Builder.class,
            DefaultStructuredOutputChatOptions.Builder.class,
            Builder.class);

    private final @Nullable String outputSchema;
    private final List<ChatOptions.Builder<?>> ofProviders;
    private final Caller caller;

    /**
     * The thread that has begun a request.
     *
     * @param context its tenant and scoped values; null for none
     */
    record Caller(boolean isBody, @Nullable Captured context) {
        static final Caller UNKNOWN = new Caller(false, null);
    }

    private PoolOptions(ToolCallingChatOptions portable, Builder from) {
        super(
                portable.getToolCallbacks(),
                portable.getToolContext(),
                portable.getModel(),
                portable.getFrequencyPenalty(),
                portable.getMaxTokens(),
                portable.getPresencePenalty(),
                portable.getStopSequences(),
                portable.getTemperature(),
                portable.getTopK(),
                portable.getTopP());
        outputSchema = from.outputSchema;
        ofProviders = from.ofProviders;
        caller = from.caller;
    }

    static PoolOptions ofCurrentThread() {
        return new Builder(new Caller(Execution.isInBody(), Contexts.captureDeclared())).build();
    }

    static PoolOptions of(Prompt request) {
        return switch (request.getOptions()) {
            case PoolOptions own -> own;
            case null -> new Builder(Caller.UNKNOWN).build();
            case ChatOptions other ->
                new Builder(Caller.UNKNOWN).combineWith(other.mutate()).build();
        };
    }

    Caller caller() {
        return caller;
    }

    List<ToolCallback> tools() {
        return Objects.requireNonNullElse(getToolCallbacks(), List.of());
    }

    @Override
    public @Nullable String getOutputSchema() {
        return outputSchema;
    }

    @Override
    public Builder mutate() {
        Builder copy = new Builder(caller).combineWith(super.mutate()).outputSchema(outputSchema);
        copy.ofProviders = ofProviders;
        return copy;
    }

    /** Returns the default options of a member, with these in their place. */
    ChatOptions applyTo(ChatOptions defaults) {
        ChatOptions.Builder<?> merged = defaults.mutate();
        ofProviders.stream()
                .filter(each -> each.getClass() == merged.getClass())
                .forEach(merged::combineWith);
        merged.combineWith(super.mutate());
        // Combining appends lists, so those of a provider's options would count twice.
        if (getStopSequences() != null) {
            merged.stopSequences(Stream.of(defaults, this)
                    .flatMap(each -> Stream.ofNullable(each.getStopSequences()).flatMap(List::stream))
                    .distinct()
                    .toList());
        }
        if (merged instanceof ToolCallingChatOptions.Builder<?> withTools) {
            withTools.toolCallbacks(getToolCallbacks());
        } else if (!tools().isEmpty()) {
            throw new UnsupportedOperationException("The model cannot call tools");
        }
        if (outputSchema != null && !outputSchema.equals(schemaOf(merged))) {
            if (!(merged instanceof StructuredOutputChatOptions.Builder<?> structured)) {
                throw new UnsupportedOperationException("The model has no native structured output");
            }
            structured.outputSchema(outputSchema);
        }
        return merged.build();
    }

    private static @Nullable String schemaOf(ChatOptions.Builder<?> options) {
        return options.build() instanceof StructuredOutputChatOptions structured ? structured.getOutputSchema() : null;
    }

    static final class Builder extends DefaultToolCallingChatOptions.Builder<Builder>
            implements StructuredOutputChatOptions.Builder<Builder> {

        private final Caller caller;
        private @Nullable String outputSchema;
        private List<ChatOptions.Builder<?>> ofProviders = List.of();

        private Builder(Caller caller) {
            this.caller = caller;
        }

        @Override
        public Builder outputSchema(@Nullable String schema) {
            outputSchema = schema;
            return this;
        }

        @Override
        public Builder combineWith(ChatOptions.Builder<?> other) {
            String portableModel = model;
            super.combineWith(other);
            String schema = schemaOf(other);
            outputSchema = schema != null ? schema : outputSchema;
            List<ChatOptions.Builder<?>> all = new ArrayList<>(ofProviders);
            if (other instanceof Builder own) {
                all.addAll(own.ofProviders);
            } else if (!PORTABLE_BUILDERS.contains(other.getClass())) {
                model = portableModel;
                all.add(other.clone());
            }
            ofProviders = List.copyOf(all);
            return this;
        }

        @Override
        public PoolOptions build() {
            return new PoolOptions(super.build(), this);
        }
    }
}
