package dev.reknit.weaver.durable;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.Replicated;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Durable classes for each reason to choose a journal mode. */
final class Modes {
    private Modes() {}

    @Checkpointed
    static class Unreplayable {
        private String text;

        @Journaled
        void set(Supplier<String> source) {
            text = source.get() + ThreadLocalRandom.current().nextInt();
        }
    }

    @Checkpointed(journal = JournalMode.CALLS)
    static class CallsBelowUnreplayable extends Unreplayable {}

    @Checkpointed
    static class Tokens {
        private long token;

        @Journaled
        void issue() {
            token = RandomGenerator.getDefault().nextLong();
        }
    }

    @Checkpointed(journal = JournalMode.CALLS)
    static class Calls extends Tokens {}

    @Checkpointed
    static class BelowCalls extends Calls {}

    @Checkpointed(journal = JournalMode.EFFECTS)
    static class EffectsBelowCalls extends Calls {}

    @Checkpointed(onDivergence = OnDivergence.REFUSE)
    static class Strict {}

    @Replicated
    @Checkpointed
    static class Clustered {}

    @Checkpointed
    static class StoresArguments {
        @Journaled(arguments = true)
        void run(Runnable task) {}
    }

    @Checkpointed(journal = JournalMode.CALLS)
    static class ReplaysArguments {
        @Journaled
        void run(Runnable task) {}
    }

    @Checkpointed
    static class Indexed {
        private final Map<String, String> saved = new HashMap<>();
        private final transient Map<String, String> index = new HashMap<>();
        private transient String last;

        @Journaled
        void add(List<String> names) {
            names.forEach(each -> index.put(saved.get(each), each));
            last = names.get(0);
        }
    }

    @Checkpointed
    static class Ordinary {
        private final Object lock = new Object();
        private final Set<String> sorted = new TreeSet<>(Comparator.comparing(String::length));
        private final List<Path> files = new ArrayList<>();
        private final Clock clock = Clock.systemUTC();
        private final InstantSource source = () -> Instant.EPOCH;
        private transient long last;

        @Journaled
        void touch() {
            last = clock.millis();
        }
    }

    @Checkpointed
    static class Unsaveable {
        private final List<ByteBuffer> links = new ArrayList<>();
        private final List<Integer> saved = Stream.of("").map(String::length).toList();
    }

    @Checkpointed
    static class TakesAService {
        @Journaled
        void use(Dates service) {}
    }

    static class MoreTokens extends Tokens {}

    @Checkpointed
    static class Rankings {
        private final List<Ranking> all = new ArrayList<>();
    }

    /** Recovery cannot create its comparator, which needs an argument. */
    static class Ranking {
        private final Set<Integer> sorted;

        Ranking(int sign) {
            sorted = new TreeSet<>(Comparator.comparing(each -> sign * each));
        }
    }

    @Checkpointed
    static class Ruled {
        private final transient List<String> last = new ArrayList<>();

        void add(String name) {
            last.add(name);
        }
    }

    @Checkpointed
    static class Scheduled {
        private int runs;
        private final Runnable task = () -> runs++;
    }
}
