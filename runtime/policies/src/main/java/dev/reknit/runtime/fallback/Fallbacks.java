package dev.reknit.runtime.fallback;

import dev.reknit.FailedCall;
import dev.reknit.Fallback;
import dev.reknit.FallbackHandler;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guarded;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.SuspendFunction;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The fallbacks of a method, most specific first. Immutable. */
final class Fallbacks {
    private final List<Candidate> candidates;

    private record Candidate(Class<? extends Throwable> failure, boolean needsArguments, Answer answer) {}

    /** A fallback method or handler. */
    interface Answer {
        /** Returns the name of this fallback, as shown in the log. */
        String name();

        /**
         * Runs the fallback.
         *
         * @param whyNotRewound why the fallback must not use the arguments of the call; null if it may
         */
        @Nullable
        Object give(Run run, Throwable failure, @Nullable String whyNotRewound) throws Throwable;
    }

    private Fallbacks(List<Candidate> candidates) {
        this.candidates = candidates;
    }

    static Fallbacks of(Fallback fallback, Guarded method) {
        boolean byMethod = !fallback.fallbackMethod().isEmpty();
        boolean byHandler = fallback.value() != Fallback.None.class;
        if (!byMethod && !byHandler && fallback.lastKnownGood()) {
            return new Fallbacks(List.of());
        }
        if (byMethod == byHandler) {
            throw new IllegalArgumentException(
                    "Fallback on " + method.site() + ": exactly one of value and fallbackMethod must be given");
        }
        return new Fallbacks(
                byMethod
                        ? methods(fallback.fallbackMethod(), method)
                        : List.of(new Candidate(
                                Throwable.class, /* needsArguments= */ false, handler(fallback.value()))));
    }

    /** Returns the types that fallback methods take and that are no exceptions, such as {@link AssertionError}. */
    List<Class<? extends Throwable>> namedErrors() {
        List<Class<? extends Throwable>> errors = new ArrayList<>();
        for (Candidate each : candidates) {
            if (each.failure() != Throwable.class && !Exception.class.isAssignableFrom(each.failure())) {
                errors.add(each.failure());
            }
        }
        return errors;
    }

    /**
     * Returns the fallback for a failure; null if none handles its type.
     *
     * @param hasArguments whether the arguments of the call can be used again
     */
    @Nullable
    Answer forFailure(Throwable failure, boolean hasArguments) {
        for (Candidate each : candidates) {
            if (each.failure().isInstance(failure) && (hasArguments || !each.needsArguments())) {
                return each.answer();
            }
        }
        return null;
    }

    private static List<Candidate> methods(String name, Guarded method) {
        return method.answers("Fallback.fallbackMethod", name).stream()
                .map(each -> new Candidate(each.failure(), each.receivesArguments(), call(name, each)))
                .toList();
    }

    private static Answer call(String name, Guarded.Answer fallback) {
        return new Answer() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public @Nullable Object give(Run run, Throwable failure, @Nullable String whyNotRewound) throws Throwable {
                Object[] arguments = Arrays.copyOf(run.arguments(), run.arguments().length + 1);
                arguments[arguments.length - 1] = failure;
                if (fallback.receivesFailure()) {
                    run.handOver(failure);
                }
                return fallback.body().invoke(run.self(), arguments);
            }
        };
    }

    private static Answer handler(Class<? extends FallbackHandler<?>> type) {
        FallbackHandler<?> constructed = bean(type) == null ? instance(type) : null;
        return new Answer() {
            @Override
            public String name() {
                return type.getName();
            }

            @Override
            public @Nullable Object give(Run run, Throwable failure, @Nullable String whyNotRewound) throws Exception {
                FallbackHandler<?> bean = bean(type);
                FallbackHandler<?> handler = bean != null ? bean : constructed != null ? constructed : instance(type);
                run.handOver(failure);
                return handler.handle(new Failed(
                        run.method().method(),
                        run.self(),
                        Collections.unmodifiableList(Arrays.asList(
                                run.method().deferred() instanceof SuspendFunction
                                        ? run.method().inputs(run.arguments())
                                        : run.arguments())),
                        failure,
                        whyNotRewound));
            }
        };
    }

    private record Failed(
            Method method,
            @Nullable Object target,
            List<@Nullable Object> given,
            Throwable failure,
            @Nullable String whyNotRewound)
            implements FailedCall {
        @Override
        public List<@Nullable Object> arguments() {
            if (whyNotRewound != null) {
                throw new IllegalStateException("The fallback of " + method.getName() + " cannot use the arguments: "
                        + whyNotRewound + "; pass a Path or a Supplier");
            }
            return given;
        }
    }

    /**
     * Returns the container's instance of a handler class. The instance is looked up on every call, because it may be
     * request-scoped.
     */
    private static @Nullable FallbackHandler<?> bean(Class<? extends FallbackHandler<?>> type) {
        return type.cast(Environment.instances().find(type));
    }

    private static FallbackHandler<?> instance(Class<? extends FallbackHandler<?>> type) {
        OpenPackages.share(type);
        try {
            Constructor<? extends FallbackHandler<?>> constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            return constructor.newInstance();
        } catch (ReflectiveOperationException | RuntimeException failure) {
            throw new IllegalArgumentException(
                    "Fallback.value = " + type.getName() + ": needs a constructor without parameters", failure);
        }
    }
}
