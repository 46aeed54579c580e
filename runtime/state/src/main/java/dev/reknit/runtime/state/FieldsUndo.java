package dev.reknit.runtime.state;

import dev.reknit.runtime.state.codecs.TrackedFields;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Undoes the {@link UndoLog} entry that holds the old field values of a {@link Tracked} object. One entry covers the
 * fields that one class in the object's hierarchy declares. After their values, it has the object, the <i>level</i> of
 * that class in the hierarchy, and the object's previous <i>stamp</i>: the id (epoch) of the scope that saved it last.
 */
final class FieldsUndo extends Undo {
    static final Undo FIELDS = new FieldsUndo();

    private FieldsUndo() {}

    @Override
    protected void undo(UndoLog log) {
        log.threads.undoFields();
    }

    /** Has an object take the values of its entry. */
    static void undo(Tracked object, int level, long stamp, UndoLog log) {
        // A stamp of another thread is not restored, because that thread's log entry may no longer exist.
        object.reknit$undo(level, log.epochs().isOwn(stamp) ? stamp : 0, log);
    }

    @Override
    protected Object location(UndoLog log) {
        log.takeNumber(); // The stamp, which follows the level.
        return log.takeNumber();
    }

    @Override
    protected boolean isReverted(UndoLog log, boolean isOldest, boolean isNewest) {
        long start = log.lastTakenNumber();
        long stamp = log.takeNumber();
        int level = (int) log.takeNumber();
        Object object = Objects.requireNonNull(log.takeReference());
        // A foreign stamp shows that another thread has written since the oldest entry, and may have reset the fields.
        if (!isOldest) {
            return log.epochs().isOwn(stamp);
        }
        List<Class<?>> levels = new ArrayList<>();
        for (Class<?> each = object.getClass(); each != null; each = each.getSuperclass()) {
            levels.add(0, each);
        }
        try {
            Class<?> type = levels.get(level);
            return holdsLogged(type, object, log)
                    && log.isAt(start)
                    && log.epochs().isOwn(bits(read(type.getDeclaredField("reknit$stamp"), object)));
        } catch (ReflectiveOperationException | RuntimeException | LinkageError unreadable) {
            return false;
        }
    }

    /** Compares the fields that a class declares with the rest of the entry, which has them in declaration order. */
    private static boolean holdsLogged(Class<?> type, Object object, UndoLog log) throws IllegalAccessException {
        Field[] fields = type.getDeclaredFields();
        for (int i = fields.length - 1; i >= 0; i--) {
            Field field = fields[i];
            if (!Modifier.isFinal(field.getModifiers())
                    && TrackedFields.of(type).logs(field, /* hasUnwovenSubclass= */ false)) {
                Object now = read(field, object);
                if (field.getType().isPrimitive() ? bits(now) != log.takeNumber() : !isSame(now, log.takeReference())) {
                    return false;
                }
            }
        }
        return true;
    }

    private static Object read(Field field, Object object) throws IllegalAccessException {
        field.setAccessible(true);
        return field.get(object);
    }

    private static boolean isSame(@Nullable Object now, @Nullable Object before) {
        boolean isValue = now instanceof String || now instanceof Integer || now instanceof Long;
        return isValue ? Objects.equals(now, before) : now == before;
    }

    /** Returns the number that woven code logs for a primitive value. */
    private static long bits(Object boxed) {
        if (boxed instanceof Boolean flag) {
            return flag ? 1 : 0;
        }
        if (boxed instanceof Character character) {
            return character;
        }
        if (boxed instanceof Double number) {
            return Double.doubleToRawLongBits(number);
        }
        return boxed instanceof Float number ? Float.floatToRawIntBits(number) : ((Number) boxed).longValue();
    }

    /** The entry is redundant if its previous stamp shows that the enclosing scope had already saved the object. */
    @Override
    protected boolean isRedundant(UndoLog log, LogScope ending) {
        return log.epochs().isWithin(ending.outerEpoch(), log.takeNumber());
    }

    /** The stamp differs between processes, so it is excluded from hashes. */
    @Override
    int unhashedNumberCount() {
        return 1;
    }

    /** The entry's last reference is the changed object, not one of its values. */
    @Override
    protected boolean endsWithHolder() {
        return true;
    }

    @Override
    protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
        return last;
    }

    @Override
    public String toString() {
        return "a field";
    }
}
