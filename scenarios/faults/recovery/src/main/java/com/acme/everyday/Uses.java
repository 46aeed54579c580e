package com.acme.everyday;

import dev.reknit.programs.Program.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The operations on one object of a program, each as code and as equivalent source text.
 *
 * @param <T> the object's class
 */
class Uses<T> {
    private static final List<String> WORDS = List.of("nut", "bolt", "gear", "wheel", "h\u00e4mmer \u2692");

    /** An operation on the object, with two numeric arguments. */
    @FunctionalInterface
    interface Action<T> {
        void on(T object, int a, int b) throws Exception;
    }

    private final String made;
    private final Supplier<T> constructor;
    private final List<Use> uses = new ArrayList<>();
    private final List<Action<? super T>> actions = new ArrayList<>();

    @Nullable
    private T object;

    Uses(String made, Supplier<T> constructor) {
        this.made = made;
        this.constructor = constructor;
    }

    /** Adds an operation that is durable when it returns. */
    final void journaled(String text, Action<? super T> action) {
        uses.add(new Use(text, true));
        actions.add(action);
    }

    /** Adds an operation that is durable with the next checkpoint or journaled call. */
    final void other(String text, Action<? super T> action) {
        uses.add(new Use(text, false));
        actions.add(action);
    }

    /** Returns an action that is skipped while the object is empty. */
    static <T> Action<T> unless(Predicate<T> isEmpty, Action<T> action) {
        return (object, a, b) -> {
            if (!isEmpty.test(object)) {
                action.on(object, a, b);
            }
        };
    }

    static String word(int number) {
        return WORDS.get(number % WORDS.size());
    }

    final String made() {
        return made;
    }

    final List<Use> uses() {
        return uses;
    }

    final T object() {
        T there = object;
        if (there == null) {
            there = constructor.get();
            object = there;
        }
        return there;
    }

    /** Clears the program's variables at the end of a run. */
    void forget() {}

    /** Drops the object, so that the next use constructs a new one. */
    final void renew() {
        object = null;
        forget();
    }

    final void play(int use, int a, int b) throws Exception {
        actions.get(use).on(object(), a, b);
    }
}
