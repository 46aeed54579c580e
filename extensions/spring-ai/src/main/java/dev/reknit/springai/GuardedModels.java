package dev.reknit.springai;

import dev.reknit.Backoff;
import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Classifier;
import dev.reknit.Classify;
import dev.reknit.Configured;
import dev.reknit.Idempotent;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.RefusedCallException;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.Verdict;
import dev.reknit.reactor.Publishers;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.redundancy.RedundantField;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodHandles;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.messages.Message;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.tool.ToolCallback;
import org.springframework.ai.tool.definition.ToolDefinition;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The pool of a {@link ResilientChatModel}, and the policies around it. Thread-safe. */
final class GuardedModels {

    private static final Set<Class<? extends Annotation>> POLICIES =
            Set.of(Retry.class, RateLimit.class, Timeout.class, Bulkhead.class, CircuitBreaker.class, Configured.class);

    private static final int CHARACTERS_PER_TOKEN = 4;
    private static final int USUAL_ANSWER_TOKENS = 500;
    private static final long UNKNOWN = -1;

    private static final PolicySettings<Redundant> POOL = Guard.policy(Redundant.class)
            .with(Redundant::from, "members")
            .with(Redundant::id, "idOf")
            .with(Redundant::ejectAfter, 2)
            .with(Redundant::ejectionTime, 5_000)
            .with(Redundant::maxEjectionTime, 60_000)
            .with(Redundant::maxEjectedPercent, 100);

    private static final PolicySettings<Retry> RETRY = Guard.policy(Retry.class)
            .with(Retry::maxRetries, 4)
            .with(Retry::delay, 500)
            .with(Retry::jitter, 250)
            .with(Retry::backoff, Backoff.EXPONENTIAL);

    /** The clients ignore interrupts, and no default suits an answer that may take minutes. */
    private static final PolicySettings<Timeout> TIMEOUT =
            Guard.policy(Timeout.class).with(Timeout::value, 0).with(Timeout::mode, TimeoutMode.ABANDON);

    private static final PolicySettings<Classify> CLASSIFY =
            Guard.classify(Failures.class).with(Classify::connectsOnce, true);

    private final Site site;
    private final List<Member> members;
    private final Guard calls;
    private final Guard streams;

    private final Model pool;

    /** The interface of the pool. */
    interface Model {
        ChatResponse call(Prompt prompt);

        Flux<ChatResponse> stream(Prompt prompt);
    }

    /** Reads the verdict that a {@link Member} has found. */
    static final class Failures implements Classifier {
        @Override
        public @Nullable Verdict classify(Throwable failure) {
            return failure instanceof ModelException known ? known.verdict() : null;
        }
    }

    GuardedModels(Site site, List<Member> members, boolean idempotent, List<PolicySettings<?>> policies) {
        this.site = site;
        this.members = List.copyOf(members);
        // Both guards have the same name, and so share their limits.
        calls = guard(idempotent, policies, (ChatResponse response) -> tokens(response));
        streams = guard(idempotent, policies, (Object element) -> element instanceof Long total ? total : UNKNOWN);
        List<Annotation> annotations = new ArrayList<>();
        annotations.add(overridden(POOL, policies).annotation());
        annotations.add(CLASSIFY.annotation());
        annotations.add(Guard.idempotent(idempotent).annotation());
        policies.stream()
                .map(PolicySettings::annotation)
                .filter(Configured.class::isInstance)
                .forEach(annotations::add);
        Site ofPool = new Site(site.owner(), site.member() + "Pool");
        pool = (Model) RedundantField.declare(MethodHandles.lookup(), "pool", ofPool, annotations)
                .instance(this);
    }

    private Guard guard(boolean idempotent, List<PolicySettings<?>> given, ToLongFunction<?> tokens) {
        Map<Class<?>, PolicySettings<?>> all = new LinkedHashMap<>();
        all.put(Retry.class, overridden(RETRY, given));
        for (PolicySettings<?> each : given) {
            Class<? extends Annotation> type = each.annotation().annotationType();
            if (POLICIES.contains(type)) {
                all.computeIfAbsent(type, _ -> overridden(preset(type, tokens), given));
            } else if (type != Redundant.class) {
                throw new IllegalArgumentException(site + " cannot have the policy " + type.getSimpleName()
                        + "; annotate the method that calls the model instead");
            }
        }
        all.put(Idempotent.class, Guard.idempotent(idempotent));
        all.put(Classify.class, CLASSIFY);
        return Guard.of(site.owner(), site.member(), all.values().toArray(PolicySettings<?>[]::new));
    }

    private static PolicySettings<?> preset(Class<? extends Annotation> type, ToLongFunction<?> tokens) {
        if (type == RateLimit.class) {
            return Guard.policy(RateLimit.class)
                    .with(RateLimit::permitsParameter, 0)
                    .amount(RateLimit::permitsUsed, tokens);
        }
        return type == Timeout.class ? TIMEOUT : Guard.policy(type);
    }

    private static <A extends Annotation> PolicySettings<A> overridden(
            PolicySettings<A> preset, List<PolicySettings<?>> given) {
        PolicySettings<A> result = preset;
        for (PolicySettings<?> each : given) {
            result = Objects.requireNonNullElse(result.overriddenBy(each), result);
        }
        return result;
    }

    /** Names a member for the pool. */
    static String idOf(Member member) {
        return member.id();
    }

    Site site() {
        return site;
    }

    /** Returns a request with {@link PoolOptions}, unless it names a model that some members cannot have. */
    Prompt checked(Prompt request) {
        String model = PoolOptions.of(request).getModel();
        if (model != null
                && members.stream()
                                .map(each -> each.model().getClass())
                                .distinct()
                                .count()
                        > 1) {
            throw new RefusedCallException("The request names the model " + model + ", but " + site
                    + " has several providers; name it in the options of its member, or of its provider");
        }
        return request;
    }

    ChatResponse call(Prompt request) {
        return calls.call(estimate(request), () -> pool.call(request));
    }

    /** Members report their usage in different elements, so a last element carries the total to the limit. */
    Flux<ChatResponse> stream(Prompt request) {
        Flux<Object> attempt = Flux.defer(() -> {
            AtomicLong total = new AtomicLong(UNKNOWN);
            return pool.stream(request)
                    .doOnNext(each -> total.accumulateAndGet(tokens(each), Math::max))
                    .cast(Object.class)
                    .concatWith(Mono.fromSupplier(total::get));
        });
        return Publishers.guard(streams, estimate(request), attempt).ofType(ChatResponse.class);
    }

    private static long estimate(Prompt request) {
        PoolOptions options = PoolOptions.of(request);
        AtomicLong characters = new AtomicLong();
        Consumer<String> count = text -> characters.setPlain(characters.getPlain() + text.length());
        for (Message each : request.getInstructions()) {
            RecordedCall.forEachText(each, count);
        }
        for (ToolCallback each : options.tools()) {
            ToolDefinition tool = each.getToolDefinition();
            count.accept(tool.description());
            count.accept(tool.inputSchema());
        }
        int maxTokens = Objects.requireNonNullElse(options.getMaxTokens(), USUAL_ANSWER_TOKENS);
        return characters.getPlain() / CHARACTERS_PER_TOKEN + Math.min(maxTokens, USUAL_ANSWER_TOKENS);
    }

    /** Spring AI reports an unknown usage as 0. */
    static long tokens(ChatResponse response) {
        Integer total = response.getMetadata().getUsage().getTotalTokens();
        return total == null || total == 0 ? UNKNOWN : total;
    }
}
