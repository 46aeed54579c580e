package dev.reknit.runtime.internal;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Set;
import java.util.UUID;

/** Lists immutable JDK classes whose {@code hashCode} and {@code toString} depend only on the value. */
public final class ScalarTypes {
    private ScalarTypes() {}

    /** Returns these classes and one other class, which need not have these properties. */
    public static Set<Class<?>> with(Class<?> other) {
        return Set.of(
                String.class,
                Long.class,
                Integer.class,
                Short.class,
                Byte.class,
                Character.class,
                Boolean.class,
                Double.class,
                Float.class,
                BigInteger.class,
                BigDecimal.class,
                UUID.class,
                other);
    }
}
