package dev.reknit.scenarios.durable;

import dev.reknit.AfterRecovery;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Ordinary operations that would give other results, or fail, if recovery ran them again. */
@Checkpointed
final class Portal {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static int lastId;

    private final List<User> users = new ArrayList<>();
    private final Map<String, String> results = new TreeMap<>();
    private final AtomicLong numbers = new AtomicLong();
    private final List<Note> notes = new ArrayList<>();
    private final List<Integer> collected = IntStream.range(0, 500).boxed().collect(Collectors.toList());
    private Map<Integer, List<Integer>> groups = Map.of();
    private Map<Integer, Integer> squares = Map.of();
    private Set<Integer> distinct = Set.of();

    private final transient Map<String, User> byName = new HashMap<>();

    @Ephemeral
    private final UnaryOperator<String> payments;

    @Ephemeral
    @Nullable
    UnaryOperator<String> injected;

    enum Operation {
        REGISTER,
        TOKEN,
        LINK,
        CHARGE,
        INJECTED,
        STATIC_ID,
        LOG_IN,
        PARALLEL,
        PASSWORD,
        NOTE,
        COLLECT,
        ADD_TO_COLLECTED
    }

    record Note(long number, String text) {}

    static final class User {
        private final transient Lock lock = new ReentrantLock();
        private final transient Condition changed = lock.newCondition();
        private final String name;
        private int logins;

        User(String name) {
            this.name = name;
        }

        void logIn() {
            lock.lock();
            try {
                logins++;
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }

    Portal(UnaryOperator<String> payments) {
        this.payments = payments;
    }

    @AfterRecovery
    void index() {
        users.forEach(each -> byName.put(each.name, each));
    }

    @Journaled
    void journaled(Operation operation, String text) {
        run(operation, text);
    }

    @Atomic
    void atomic(Operation operation, String text) {
        run(operation, text);
    }

    @Journaled
    void compute(Supplier<String> unsaveable) {
        results.put("computed", unsaveable.get());
    }

    private void run(Operation operation, String text) {
        switch (operation) {
            case REGISTER -> {
                IntStream.range(0, 500).forEach(i -> users.add(new User(text + i)));
                index();
            }
            case TOKEN ->
                results.put(
                        text,
                        RANDOM.nextLong() + " " + ThreadLocalRandom.current().nextLong());
            case LINK -> results.put(text, UUID.randomUUID().toString());
            case CHARGE -> results.put(text, payments.apply(text));
            case INJECTED -> results.put(text, Objects.requireNonNull(injected).apply(text));
            case STATIC_ID -> results.put("id " + ++lastId, text);
            case LOG_IN -> Objects.requireNonNull(byName.get(text)).logIn();
            // The copy hides these writes from the build, as a library's method does that forks and waits.
            case PARALLEL -> List.copyOf(users).parallelStream().forEach(each -> each.logins++);
            case PASSWORD -> results.put("hash", "hashed to " + text.hashCode());
            case NOTE -> notes.add(new Note(numbers.incrementAndGet(), text));
            case COLLECT -> {
                groups = collected.stream().collect(Collectors.groupingBy(each -> each % 2));
                squares = collected.stream().collect(Collectors.toMap(each -> each, each -> each * each));
                distinct = collected.stream().collect(Collectors.toSet());
            }
            case ADD_TO_COLLECTED -> collected.add(-collected.size());
        }
    }

    List<Object> collectorResults() {
        return List.of(collected, groups, Objects.requireNonNull(groups.get(0)), squares, distinct);
    }

    @Checkpointed
    String describe() {
        return List.of(
                        users.stream().map(each -> each.logins).toList().hashCode(),
                        results,
                        numbers,
                        notes,
                        List.of(collected, groups, squares, distinct).hashCode())
                .toString();
    }
}
