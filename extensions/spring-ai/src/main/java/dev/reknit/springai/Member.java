package dev.reknit.springai;

import dev.reknit.Verdict;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.util.StringUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * One model of a pool. It gets each request with its own options, and reports each failure without its text. While its
 * provider has asked for a pause, it sends nothing, even if the pool has no other member left. Thread-safe.
 */
final class Member implements GuardedModels.Model {

    /** A provider that asks for more is tried again after this time, since the cause may have been removed. */
    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

    /** The clients block a cancellation while they read, which in a stall lasts until their own timeout. */
    private static final Scheduler CANCELLATIONS = Schedulers.fromExecutor(Thread::startVirtualThread);

    private final String id;
    private final ChatModel model;
    private final Provider provider;

    private volatile @Nullable Pause pause;

    private record Pause(long endNanos, int status) {}

    Member(String id, ChatModel model, Provider provider) {
        this.id = id;
        this.model = model;
        this.provider = provider;
    }

    String id() {
        return id;
    }

    ChatModel model() {
        return model;
    }

    @Override
    public ChatResponse call(Prompt request) {
        Clock clock = Environment.current().clock();
        checkNotPaused(clock);
        try {
            return model.call(withOwnOptions(request));
        } catch (RuntimeException failure) {
            throw translate(failure, clock);
        }
    }

    @Override
    public Flux<ChatResponse> stream(Prompt request) {
        Clock clock = Environment.current().clock();
        return Flux.defer(() -> {
                    checkNotPaused(clock);
                    AtomicBoolean isFinished = new AtomicBoolean(!provider.marksEndOfStream());
                    return model.stream(withOwnOptions(request))
                            .doOnNext(each -> isFinished.compareAndSet(false, isLast(each)))
                            // An element without content would needlessly prevent a failover.
                            .skipWhile(each -> !isLast(each) && provider.isPreamble(each))
                            .concatWith(Mono.defer(() -> isFinished.get() ? Mono.empty() : Mono.error(truncated())));
                })
                .onErrorMap(Exception.class, failure -> translate(failure, clock))
                .cancelOn(CANCELLATIONS);
    }

    private static boolean isLast(ChatResponse element) {
        return GuardedModels.tokens(element) > 0
                || element.getResults().stream()
                        .anyMatch(each -> StringUtils.hasText(each.getMetadata().getFinishReason()));
    }

    /** The clients complete a stream normally if its connection is closed before the end of the answer. */
    private ModelException truncated() {
        return new ModelException(id, new Provider.Failure(0, "stream_ended_early", Verdict.TRANSIENT), null);
    }

    private Prompt withOwnOptions(Prompt request) {
        return new Prompt(request.getInstructions(), PoolOptions.of(request).applyTo(model.getOptions()));
    }

    private void checkNotPaused(Clock clock) {
        Pause latest = pause;
        long leftNanos = latest == null ? 0 : latest.endNanos() - clock.nanoTime();
        if (latest != null && leftNanos > 0) {
            Verdict verdict = Verdict.NOT_EXECUTED.after(Duration.ofNanos(leftNanos));
            throw new ModelException(id, new Provider.Failure(latest.status(), "paused_by_provider", verdict), null);
        }
    }

    private ModelException translate(Exception thrown, Clock clock) {
        if (thrown instanceof ModelException own) {
            return own;
        }
        Provider.Failure failure = provider.read(thrown);
        Duration delay = failure.verdict().delay();
        if (delay.isPositive() && !failure.verdict().equals(Provider.NO_CREDIT)) {
            long nanos = (delay.compareTo(MAX_PAUSE) < 0 ? delay : MAX_PAUSE).toNanos();
            pause = new Pause(clock.nanoTime() + nanos, failure.status());
        }
        return new ModelException(id, failure, thrown);
    }

    /** Omits the model, whose options have the key. */
    @Override
    public String toString() {
        return id;
    }
}
