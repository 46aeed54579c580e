package dev.reknit.runtime.config;

import dev.reknit.TimeoutException;
import dev.reknit.runtime.config.Values.Classes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Accepts an outcome that one of the predicate or exception classes in another library's settings accepts. */
record ImportedPredicate(List<Predicate<@Nullable Object>> tests) implements Predicate<@Nullable Object> {
    /**
     * Creates the predicates that a setting lists.
     *
     * @throws SettingException if a class is missing, or cannot be created
     */
    @SuppressWarnings("unchecked") // The key determines the type of the outcomes.
    static ImportedPredicate parse(Setting setting, Classes classes) {
        List<Predicate<@Nullable Object>> tests = new ArrayList<>();
        for (String name : setting.value().split(",", -1)) {
            try {
                Class<?> type = (Class<?>) classes.find(name, Object.class);
                if (!Throwable.class.isAssignableFrom(type)) {
                    tests.add(
                            (Predicate<@Nullable Object>) type.getConstructor().newInstance());
                } else if (type == java.util.concurrent.TimeoutException.class) {
                    tests.add(outcome -> type.isInstance(outcome) || outcome instanceof TimeoutException);
                } else if (type == RuntimeException.class) {
                    // The other library's time limit threw a checked exception.
                    tests.add(outcome -> type.isInstance(outcome) && !(outcome instanceof TimeoutException));
                } else {
                    tests.add(type::isInstance);
                }
            } catch (ReflectiveOperationException | ClassCastException | IllegalArgumentException unusable) {
                throw new SettingException(
                        setting,
                        new IllegalArgumentException(
                                name + " cannot be created; allowed: a Predicate with a public constructor without"
                                        + " parameters",
                                unusable));
            }
        }
        return new ImportedPredicate(List.copyOf(tests));
    }

    @Override
    public boolean test(@Nullable Object outcome) {
        for (int i = 0; i < tests.size(); i++) {
            if (tests.get(i).test(outcome)) {
                return true;
            }
        }
        return false;
    }
}
