package dev.reknit.workflow.internal.values;

import dev.reknit.runtime.encoding.types.StateTypes;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and refills Guava's multimaps through their interface, since they are neither maps nor collections. */
final class Multimaps {
    private Multimaps() {}

    /** Returns the interface {@code Multimap} if a class implements it; otherwise null. */
    static @Nullable Class<?> interfaceOf(Class<?> type) {
        if (type.getName().equals("com.google.common.collect.Multimap")) {
            return type;
        }
        return Stream.concat(Stream.of(type.getInterfaces()), Stream.<Class<?>>ofNullable(type.getSuperclass()))
                .filter(each -> !StateTypes.isPlatform(each))
                .<Class<?>>flatMap(each -> Stream.ofNullable(interfaceOf(each)))
                .findAny()
                .orElse(null);
    }

    /** Returns keys and values in turn. */
    static @Nullable Object[] entries(Class<?> api, Object multimap) {
        try {
            Collection<?> entries = (Collection<?>) api.getMethod("entries").invoke(multimap);
            return Objects.requireNonNull(entries).stream()
                    .map(each -> (Map.Entry<?, ?>) each)
                    .flatMap(each -> Stream.<@Nullable Object>of(each.getKey(), each.getValue()))
                    .toArray();
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("a multimap cannot be read", failure);
        }
    }

    static void refill(Class<?> api, Object multimap, @Nullable Object[] entries) {
        try {
            var put = api.getMethod("put", Object.class, Object.class);
            api.getMethod("clear").invoke(multimap);
            for (int i = 0; i < entries.length; i += 2) {
                put.invoke(multimap, entries[i], entries[i + 1]);
            }
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("a multimap cannot be restored", failure);
        }
    }
}
