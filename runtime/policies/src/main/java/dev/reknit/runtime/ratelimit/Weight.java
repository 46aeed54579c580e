package dev.reknit.runtime.ratelimit;

import dev.reknit.RateLimit;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Guarded;
import java.lang.reflect.Array;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The permits that a call takes.
 *
 * @param parameter the index of the argument that multiplies them; -1 for none
 */
record Weight(int permits, int parameter) {
    private static final Set<Class<?>> NUMBERS = Set.of(int.class, long.class, Integer.class, Long.class);

    /**
     * Reads the weight from an annotation.
     *
     * @throws IllegalArgumentException if the method has no parameter at the configured index, or no weight can be
     *     derived from the parameter's type
     */
    static Weight of(RateLimit limit, Guarded method) {
        Class<?>[] types = method.method().getParameterTypes();
        int parameter = limit.permitsParameter();
        // The key of a guard may have any type, so each call is checked instead.
        boolean isKeyOfGuard = parameter == method.keyParameter() && method.isGuard();
        if (parameter >= 0 && !isKeyOfGuard && (parameter >= types.length || !isWeighable(types[parameter]))) {
            throw new IllegalArgumentException("RateLimit.permitsParameter = " + parameter + " on " + method.site()
                    + "; allowed: " + RateLimitNumbers.WEIGHTS);
        }
        return new Weight(limit.permits(), parameter);
    }

    private static boolean isWeighable(Class<?> type) {
        return NUMBERS.contains(type)
                || type.isArray()
                || Collection.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type);
    }

    boolean isConstant() {
        return parameter < 0;
    }

    /** Returns the permits of a call; 1 or more. */
    long of(@Nullable Object[] arguments) {
        long amount = isConstant() ? 1 : Math.max(1, amount(arguments[parameter]));
        return amount > Integer.MAX_VALUE ? amount : amount * permits;
    }

    private static long amount(@Nullable Object argument) {
        if (argument instanceof Number number) {
            return number.longValue();
        } else if (argument instanceof Collection<?> elements) {
            return elements.size();
        } else if (argument instanceof Map<?, ?> entries) {
            return entries.size();
        }
        if (argument != null && !argument.getClass().isArray()) {
            throw new RefusedCallException("RateLimit.permitsParameter takes the permits from the key, which is a "
                    + argument.getClass().getName() + "; pass a number, an array, a collection or a map");
        }
        return argument == null ? 0 : Array.getLength(argument);
    }
}
