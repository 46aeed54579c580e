package dev.reknit.runtime.scenario;

import dev.reknit.runtime.Environment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The attempts of one call, in order; the last one is repeated. Records when each began. */
public final class Script {
    private final List<Attempt> attempts;
    private final List<Long> begun = Collections.synchronizedList(new ArrayList<>());
    private Mode mode = Mode.BLOCKING;
    private @Nullable Throwable handed;

    /** One attempt. */
    @FunctionalInterface
    public interface Attempt {
        @Nullable
        Object make() throws Throwable;
    }

    private Script(List<Attempt> attempts) {
        this.attempts = attempts;
    }

    /** Returns a script of the given attempts. */
    public static Script of(Attempt... attempts) {
        return new Script(List.of(attempts));
    }

    /** Returns a script that throws these failures in order, and repeats the last one. */
    public static Script throwing(Throwable... failures) {
        List<Attempt> attempts = new ArrayList<>();
        for (Throwable each : failures) {
            attempts.add(() -> {
                throw each;
            });
        }
        return new Script(attempts);
    }

    /** Returns a script with these outcomes in order; a {@link Throwable} is thrown. */
    public static Script giving(Object... outcomes) {
        List<Attempt> attempts = new ArrayList<>();
        for (Object each : outcomes) {
            attempts.add(() -> {
                if (each instanceof Throwable failure) {
                    throw failure;
                }
                return each;
            });
        }
        return new Script(attempts);
    }

    /** Returns a script that fails a number of times, and then returns {@code "done"}. */
    public static Script failingTimes(int times) {
        List<Object> outcomes = new ArrayList<>();
        for (int i = 1; i <= times; i++) {
            outcomes.add(new IllegalStateException("attempt " + i));
        }
        outcomes.add("done");
        return giving(outcomes.toArray());
    }

    /** Returns the number of attempts. */
    public int attempts() {
        return begun.size();
    }

    /** Returns the failure that the fallback received, or null. */
    public @Nullable Throwable handed() {
        return handed;
    }

    void mode(Mode mode) {
        this.mode = mode;
    }

    /** Returns the start of each attempt, relative to the first. */
    List<Duration> begun() {
        return begun.stream().map(each -> Duration.ofNanos(each - begun.get(0))).toList();
    }

    @Nullable
    Object attempt() throws Throwable {
        return mode.end(next());
    }

    @SuppressWarnings("unchecked")
    CompletionStage<@Nullable Object> stage() throws Throwable {
        return (CompletionStage<@Nullable Object>) mode.end(next());
    }

    private Attempt next() {
        int number = begun.size();
        begun.add(Environment.current().clock().nanoTime());
        return attempts.get(Math.min(number, attempts.size() - 1));
    }

    /** What a fallback returns. */
    @Nullable
    Object answer(Object answer) throws Throwable {
        return mode.end(() -> answer);
    }

    @Nullable
    Object answer(Object answer, Throwable failure) throws Throwable {
        handed = failure;
        return answer(answer);
    }

    @Nullable
    Object fallbackFails() throws Throwable {
        return mode.end(() -> {
            throw new UnsupportedOperationException("fallback");
        });
    }
}
