package dev.reknit.scenarios.durable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** An unwoven helper of an application, which changes an object that it received earlier. */
final class Binder implements Runnable {
    static final Function<Object, Integer> CLASSIFY = target -> {
        change(target);
        return 1;
    };
    static final ToIntFunction<Object> SCORE = CLASSIFY::apply;
    static final Predicate<Object> REJECT = target -> CLASSIFY.apply(target) == 0;
    static final BinaryOperator<Object> MERGE = (first, second) -> REJECT.test(second) ? first : second;

    private static List<Object> registered = List.of();

    private final Map<String, Object> targets = new HashMap<>();

    /** Changes its argument while it is constructed. */
    static final class Eager {
        Eager(Object target) {
            change(target);
        }
    }

    Binder(Object target) {
        targets.put("only", target);
    }

    /** Returns a task that captures more targets than a search of its fields will read. */
    static Runnable ofMany(List<?> all) {
        List<Object> targets = new ArrayList<>(all);
        targets.addAll(all);
        return () -> change(targets.get(7));
    }

    static Supplier<Long> sequence(AtomicLong counter) {
        return counter::incrementAndGet;
    }

    static void runAll(List<Binder> all) {
        all.forEach(Binder::run);
    }

    static CompletableFuture<Void> start(Runnable task) {
        return CompletableFuture.runAsync(task);
    }

    static void await(Runnable task) {
        start(task).join();
    }

    static void changeResult(Supplier<?> target) {
        change(target.get());
    }

    @Override
    public void run() {
        targets.values().forEach(Binder::change);
    }

    static Consumer<Object> listener(Object target) {
        return event -> change(target);
    }

    static void register(Object target) {
        registered = List.of(target);
    }

    static void changeRegistered() {
        registered.forEach(Binder::change);
    }

    static void change(Object target) {
        if (target instanceof byte[] bytes) {
            bytes[5]++;
        } else if (target instanceof AtomicLong counter) {
            counter.incrementAndGet();
        } else {
            Mapper.RENAME.accept(target);
        }
    }

    static void inBackground(Runnable task) {
        CompletableFuture.runAsync(task).join();
    }

    static List<String> untrackedList() {
        return new ArrayList<>(List.of("a", "b"));
    }

    static Map<String, Integer> untrackedMap() {
        return new HashMap<>(Map.of("a", 1, "b", 2));
    }
}
