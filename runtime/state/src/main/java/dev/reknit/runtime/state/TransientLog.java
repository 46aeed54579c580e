package dev.reknit.runtime.state;

import dev.reknit.OwnsState;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.copy.CaptureLayouts;
import dev.reknit.runtime.state.threads.ThreadWrites;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The barriers for transient fields, which are rolled back but not saved. Their entries are apart from those of the
 * saved fields: they make no object dirty, and the hash of a command omits them, because a replay finds other values in
 * such fields. The same holds for a collection that is created for a transient field.
 *
 * <p>A tracked object {@linkplain Tracked#reknit$assigned remembers} which thread has last assigned each such field, so
 * that a rollback keeps the value of another thread.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TransientLog {
    static final Undo FIELD = new FieldUndo();

    /** Begins an entry whose old value another thread has written. Such an entry is never dropped as a repetition. */
    private static final Object AFTER_OTHER_THREAD = new Object();

    private TransientLog() {}

    /** Marks a collection that was created for a transient field. */
    public static void created(@Nullable Object collection) {
        if (collection instanceof TrackedCollection && collection instanceof Marked marked) {
            marked.reknit$mark(ChangeTracker.OF_TRANSIENT);
        }
    }

    /** Returns whether an object is such a collection, and has not been saved as part of other state since. */
    public static boolean isUnsaved(@Nullable Object object) {
        return object instanceof Marked marked && marked.reknit$mark() == ChangeTracker.OF_TRANSIENT;
    }

    /** Called after a read of a transient field. Copies the value if it is untracked data. */
    public static void read(Object holder, @Nullable Object value, @Nullable UndoLog log) {
        if (log != null && value != null && holder instanceof Marked) {
            log.scopes().innermost().reachTransient(holder, value);
        }
    }

    /** Called before code that logs nothing writes a transient field. */
    public static void assigning(@Nullable Object holder, String name) {
        if (holder instanceof Tracked tracked) {
            int _ = tracked.reknit$assigned(name, thisThread());
        }
    }

    /** Called before a write to a transient field of a reference type. {@code owner} declares or inherits the field. */
    public static void write(Object holder, @Nullable Object old, Class<?> owner, String name, @Nullable UndoLog log) {
        write(holder, old, /* bits= */ 0, owner, name, log);
    }

    /** Like {@link #write(Object, Object, Class, String, UndoLog)}, for the bits of a primitive. */
    public static void write(Object holder, long old, Class<?> owner, String name, @Nullable UndoLog log) {
        write(holder, /* reference= */ null, old, owner, name, log);
    }

    private static void write(
            Object holder, @Nullable Object reference, long bits, Class<?> owner, String name, @Nullable UndoLog log) {
        int writer = holder instanceof Tracked tracked ? tracked.reknit$assigned(name, thisThread()) : 0;
        if (log != null && holder instanceof Marked marked && !log.newObjects.isNewElseNote(marked)) {
            log.beginEntry(/* moreReferences= */ 5, /* moreNumbers= */ 2);
            log.put(isOtherThread(writer) ? AFTER_OTHER_THREAD : null);
            log.put(reference);
            log.put(name);
            log.put(owner);
            log.put(holder);
            log.put(bits);
            log.put(writer);
            log.endChange(FIELD);
        }
    }

    private static int thisThread() {
        return (int) Thread.currentThread().threadId();
    }

    private static boolean isOtherThread(int writer) {
        return writer != 0 && writer != thisThread();
    }

    /**
     * Sets whether the rollbacks of this thread leave transient fields as they are, and returns the former setting. A
     * command that was logged under that rule must be replayed under it.
     */
    public static boolean keep(boolean keeps) {
        OpenScopes scopes = UndoLog.ofThread().scopes();
        boolean before = scopes.keepsTransients;
        scopes.keepsTransients = keeps;
        return before;
    }

    private static final class FieldUndo extends Undo {
        @Override
        protected void undo(UndoLog log) throws ReflectiveOperationException {
            Object holder = Objects.requireNonNull(log.takeReference());
            Class<?> owner = (Class<?>) Objects.requireNonNull(log.takeReference());
            String name = (String) Objects.requireNonNull(log.takeReference());
            Field field = find(owner, name);
            int formerWriter = (int) log.takeNumber();
            boolean isPrimitive = field.getType().isPrimitive();
            Object old = isPrimitive ? boxed(log.takeNumber(), field.getType()) : log.takeReference();
            Object now = field.get(holder);
            CaptureLayouts layouts = log.scopes().innermost().layouts();
            if (!field.isAnnotationPresent(OwnsState.class) && (layouts.isService(old) || layouts.isService(now))) {
                return;
            }
            if (!isOverwritten(holder, field.getDeclaringClass(), name, formerWriter)) {
                field.set(holder, old);
            } else if (old != null && (isPrimitive ? !old.equals(now) : old != now)) {
                // Without an old value, the call has only filled the field, and the later assignment wins.
                log.rollback().conflict(holder, null);
            }
        }

        /** Returns whether another thread has assigned a field since this one. If not, restores its former writer. */
        private static boolean isOverwritten(Object holder, Class<?> declarer, String name, int formerWriter) {
            if (holder instanceof Tracked tracked) {
                int last = tracked.reknit$assigned(name, formerWriter);
                if (isOtherThread(last) && ThreadWrites.hasUseBarriers(declarer)) {
                    int _ = tracked.reknit$assigned(name, last);
                    return true;
                }
            }
            return false;
        }

        private static Field find(Class<?> owner, String name) throws NoSuchFieldException {
            Field field = ClassFields.of(owner).named(name);
            if (field != null) {
                OpenPackages.share(field.getDeclaringClass());
                field.setAccessible(true);
                return field;
            }
            throw new NoSuchFieldException(name);
        }

        private static Object boxed(long bits, Class<?> type) {
            Object array = Array.newInstance(type, 1);
            ArrayLog.set(array, 0, /* reference= */ null, bits);
            return Array.get(array, 0);
        }

        @Override
        protected boolean isIn(DigestSelection which) {
            return false;
        }

        @Override
        protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
            return last;
        }

        @Override
        protected Object location(UndoLog log) {
            log.takeReference();
            return List.of(Objects.requireNonNull(log.takeReference()), Objects.requireNonNull(log.takeReference()));
        }

        @Override
        protected Undo repeatsAs() {
            return this;
        }

        @Override
        protected boolean mergeInto(@Nullable Object[] references, int older, int newer) {
            return references[newer] != AFTER_OTHER_THREAD;
        }

        @Override
        public String toString() {
            return "a transient field";
        }
    }
}
