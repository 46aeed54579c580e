package dev.reknit.runtime.durable.changes;

import dev.reknit.Atomic;
import dev.reknit.Journaled;
import java.lang.reflect.Field;

/** Writes to a class of another nest in a way that the weaver can see. */
final class ReflectingLines extends ReflectedWritesTest.Lines {
    @Journaled
    void add(int amount) throws ReflectiveOperationException {
        write(amount);
    }

    @Atomic
    void addInUnit(int amount) throws ReflectiveOperationException {
        write(amount);
    }

    private void write(int amount) throws ReflectiveOperationException {
        Field field = ReflectedWritesTest.Line.class.getDeclaredField("total");
        field.setAccessible(true);
        field.setInt(last(), field.getInt(last()) + amount);
    }
}
