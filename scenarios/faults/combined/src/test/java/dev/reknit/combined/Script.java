package dev.reknit.combined;

import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;

/** Decides how the attempts of one call end. Generated code asks the script that is playing. */
public final class Script {
    /** The result that counts as a failure. */
    public static final String FAILED = "failed";

    /** Longer than every timeout, and shorter than the wait of an atomic call for a lock. */
    static final Duration TOO_LONG = Duration.ofSeconds(6);

    private static volatile Script playing;

    enum Ending {
        RETURN,
        EXCEPTION,
        FAILED_RESULT,
        /** The thread is interrupted, as by the cancellation of its task, and the attempt throws. */
        INTERRUPTED,
        /** The same, but the attempt returns. */
        INTERRUPT_IGNORED,
        /** The attempt throws when its timeout interrupts it. */
        TIMED_OUT,
        /** The attempt returns after its timeout, with the interrupt flag set. */
        LATE,
        /** The same, but it has caught the interrupt. */
        LATE_CAUGHT,
        /** The subscriber cancels while the attempt is waiting. */
        CANCELLED
    }

    /** The part of the state that attempts change. */
    enum Part {
        COLLECTION,
        FIELD,
        COPY,
        NOTHING
    }

    private final List<Ending> endings;
    private final Part part;
    private final VirtualTime time;
    private final Consumer<String> attempting;
    private int attempts;
    private String lastResult = "call";
    private String answer;
    private boolean isReplay;

    /** What the thread that holds the object's lock does. */
    Runnable holding = () -> {};

    /**
     * Creates a script.
     *
     * @param endings those of the attempts in their order; the last one repeats
     * @param attempting receives the name of the method of each attempt
     */
    Script(List<Ending> endings, Part part, VirtualTime time, Consumer<String> attempting) {
        this.endings = endings;
        this.part = part;
        this.time = time;
        this.attempting = attempting;
    }

    void play() {
        playing = this;
    }

    /** Prepares the recovery of an object that logs calls, whose method must return what it has returned before. */
    void replay() {
        isReplay = true;
        playing = this;
    }

    public static String part() {
        return playing.part.name();
    }

    /** Stores the result of a method that cannot return it. */
    public static void answer(String result) {
        playing.answer = result;
    }

    static String answer() {
        return playing.answer;
    }

    public static void hold() {
        playing.holding.run();
    }

    /** Ends a blocking attempt. */
    public static String end(String name) throws Exception {
        Script script = playing;
        if (!script.isReplay) {
            script.attempting.accept(name);
            script.lastResult = script.end(script.next(), name);
        }
        return script.lastResult;
    }

    /** Returns a publisher that ends an attempt. */
    public static Mono<String> later(String name) {
        Script script = playing;
        return Mono.defer(() -> switch (script.isReplay ? Ending.RETURN : script.next()) {
            case RETURN -> Mono.just(name);
            case TIMED_OUT, CANCELLED -> Mono.never();
            default -> Mono.error(new IOException("down"));
        });
    }

    private Ending next() {
        return endings.get(Math.min(attempts++, endings.size() - 1));
    }

    private String end(Ending ending, String name) throws Exception {
        switch (ending) {
            case EXCEPTION -> throw new IOException("down");
            case INTERRUPTED -> {
                Thread.currentThread().interrupt();
                time.sleep(1);
            }
            case INTERRUPT_IGNORED -> Thread.currentThread().interrupt();
            case TIMED_OUT -> time.sleep(TOO_LONG.toNanos());
            case LATE -> time.advance(TOO_LONG);
            case LATE_CAUGHT -> {
                time.advance(TOO_LONG);
                boolean unused = Thread.interrupted();
            }
            default -> {}
        }
        return ending == Ending.FAILED_RESULT ? FAILED : name;
    }
}
