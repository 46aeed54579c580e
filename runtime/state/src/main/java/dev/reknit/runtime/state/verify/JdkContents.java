package dev.reknit.runtime.state.verify;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.time.Clock;
import java.util.Calendar;
import java.util.Date;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Reads the contents of the JDK's value classes through their public methods, for a {@link DeepCopy}. */
final class JdkContents {

    private JdkContents() {}

    /** Returns whether an object is immutable and can be compared by {@code equals}. */
    static boolean isPlain(Object object) {
        return object instanceof String
                || object instanceof Boolean
                || object instanceof Character
                || object instanceof Enum
                || (object instanceof Number
                        && object.getClass().getPackageName().equals("java.lang"));
    }

    /** Returns the contents as text; null for locks, clocks, executors and other objects that hold no data. */
    static @Nullable String of(Object object) {
        Class<?> type = object.getClass();
        if (object instanceof Date date) {
            return date.getTime() + " " + date;
        }
        if (object instanceof Calendar calendar) {
            return calendar.getTimeInMillis() + " " + calendar.getTimeZone().getID();
        }
        if (type == Random.class) {
            return nextDraws((Random) object);
        }
        String name = type.getName();
        boolean isData = object instanceof Serializable || object instanceof Comparable || name.contains(".Optional");
        boolean isService = object instanceof Clock
                || (name.startsWith("java.util.concurrent.") && !name.startsWith("java.util.concurrent.atomic."));
        return isData && !isService && overrides(type, "toString") ? object.toString() : null;
    }

    /** Returns whether a class overrides the named parameterless method of {@link Object}. */
    static boolean overrides(Class<?> type, String method) {
        try {
            return type.getMethod(method).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException unregistered) {
            return true; // A native image hides an overriding method that has no metadata.
        }
    }

    /**
     * Returns the next numbers of a generator, as a substitute for its inaccessible state. The numbers are drawn from a
     * copy.
     */
    private static String nextDraws(Random random) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
                out.writeObject(random);
            }
            try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
                Random copy = (Random) in.readObject();
                return copy.nextGaussian() + " " + copy.nextLong();
            }
        } catch (IOException | ClassNotFoundException filtered) {
            throw new IllegalStateException("Cannot copy a Random", filtered);
        }
    }
}
