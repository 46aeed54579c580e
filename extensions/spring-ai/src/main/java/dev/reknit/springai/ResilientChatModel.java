package dev.reknit.springai;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Configured;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.RefusedCallException;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Timeout;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.runtime.context.ContextCarrier.Captured;
import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.event.Site;
import dev.reknit.workflow.internal.execution.Execution;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.tool.ToolCallback;
import reactor.core.publisher.Flux;

/**
 * A chat model that sends each call to one of several others, its <i>members</i>, under Reknit's policies. A call that
 * fails on one member goes to the next, and is retried if all fail. A stream does so until its first element.
 * Thread-safe.
 *
 * <pre>{@code
 * ChatModel model = ResilientChatModel.builder("assistant")
 *         .member("first", firstModel)
 *         .member("second", secondModel)
 *         .idempotent(true)
 *         .build();
 * }</pre>
 *
 * <p>In the body of a workflow, each call is a step, which records the response and a fingerprint of the messages. A
 * stream is rejected there, and so is a tool that a replay could not repeat safely; see {@link #step}.
 *
 * <p>A failure that no other member can remedy, such as a rejected prompt or key, is thrown as a {@link
 * ModelException}. If all members fail, the caller gets an {@link AllInstancesFailedException}.
 */
public final class ResilientChatModel implements ChatModel {

    private final GuardedModels models;

    private ResilientChatModel(GuardedModels models) {
        this.models = models;
    }

    /**
     * Begins a model. Like a {@link Guard}, it belongs to the class that calls this method.
     *
     * @param name the name of its policies in keys, events and meters. That of its pool has the suffix {@code Pool}
     */
    public static Builder builder(String name) {
        return new Builder(
                StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                        .getCallerClass(),
                name);
    }

    /**
     * Returns tools whose calls a workflow records as steps, for those that have no method to annotate with {@link
     * Step}. Outside of a workflow, they behave like the originals.
     */
    public static List<ToolCallback> step(ToolCallback... tools) {
        return Stream.of(tools).<ToolCallback>map(RecordedTool::new).toList();
    }

    @Override
    public ChatResponse call(Prompt prompt) {
        PoolOptions options = PoolOptions.of(prompt);
        Prompt request = models.checked(new Prompt(prompt.getInstructions(), options));
        if (!Execution.isInBody()) {
            return models.call(request);
        }
        options.tools().forEach(RecordedTool::checkReplayable);
        return RecordedCall.make(request, models::call);
    }

    @Override
    public Flux<ChatResponse> stream(Prompt prompt) {
        PoolOptions options = PoolOptions.of(prompt);
        if (Execution.isInBody() || options.caller().isBody()) {
            throw new RefusedCallException("The body of a workflow streams from " + this
                    + ", which each replay would repeat; use call(), or read the whole stream in a @Step");
        }
        Prompt request = models.checked(new Prompt(prompt.getInstructions(), options));
        Captured context = options.caller().context();
        return context == null || !Contexts.tenant().isEmpty()
                ? models.stream(request)
                : Contexts.callWith(context, () -> models.stream(request));
    }

    /** Returns empty options, which a request may fill. Each member adds its own defaults. */
    @Override
    public ChatOptions getOptions() {
        return PoolOptions.ofCurrentThread();
    }

    @Override
    public String toString() {
        return "ResilientChatModel[" + models.site() + "]";
    }

    /** Collects the members and policies of a model. Not thread-safe. */
    public static final class Builder {

        private final Site site;
        private final List<Member> members = new ArrayList<>();
        private final List<PolicySettings<?>> policies = new ArrayList<>();
        private @Nullable Boolean idempotent;

        private Builder(Class<?> owner, String name) {
            site = new Site(owner, name);
        }

        /**
         * Adds Spring AI's model for OpenAI or Anthropic, after the earlier members. The pool uses a copy whose client
         * does not retry.
         *
         * @param id the name of the member in events and meters
         * @throws IllegalArgumentException if the model is of another class, whose retries cannot be switched off
         */
        public Builder member(String id, ChatModel model) {
            Provider provider = Provider.of(model)
                    .orElseThrow(() -> new IllegalArgumentException("The member " + id + " of " + site + " is a "
                            + model.getClass().getName() + ", whose own retries would multiply those of the pool;"
                            + " switch them off, and add it by memberWithoutRetries"));
            return add(new Member(id, provider.withoutRetries(model), provider));
        }

        /** Adds any model, and declares that it sends at most one request for each call. */
        public Builder memberWithoutRetries(String id, ChatModel model) {
            return add(new Member(id, model, Provider.of(model).orElse(Provider.OTHER)));
        }

        private Builder add(Member member) {
            if (members.stream().anyMatch(each -> each.id().equals(member.id()))) {
                throw new IllegalArgumentException(site + " has two members " + member.id() + "; give each its own id");
            }
            members.add(member);
            return this;
        }

        /**
         * Declares whether a call may be sent again although a provider may have executed it, and so may be paid twice.
         * If not, it fails over only after a refused connection or a 429, and a crash during the call blocks its
         * workflow.
         */
        public Builder idempotent(boolean mayBePaidTwice) {
            idempotent = mayBePaidTwice;
            return this;
        }

        /**
         * Adds a policy, or changes the preset values of one: {@link RateLimit}, which counts tokens, {@link Retry},
         * {@link Timeout}, {@link Bulkhead}, {@link CircuitBreaker}, {@link Configured}, or {@link Redundant} for the
         * pool.
         */
        public Builder policy(PolicySettings<?> settings) {
            policies.add(settings);
            return this;
        }

        /**
         * Creates the model.
         *
         * @throws IllegalArgumentException if it has no member, lacks {@link #idempotent}, or a policy is invalid
         */
        public ResilientChatModel build() {
            if (members.isEmpty()) {
                throw new IllegalArgumentException(site + " has no member; add one by member(id, model)");
            }
            if (idempotent == null) {
                throw new IllegalArgumentException(site + " may repeat a call that a provider has executed; add"
                        + " idempotent(true) if a call may be paid twice, or else idempotent(false)");
            }
            return new ResilientChatModel(new GuardedModels(site, members, idempotent, policies));
        }
    }
}
