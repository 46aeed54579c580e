package org.library;

import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.*;

/** The unwoven part of the programs on new objects. */
public final class Plain {
    private Plain() {}

    /** Returns the number of references in the undo log. */
    public static int logSize() {
        return UndoLog.current().endPosition();
    }

    /** Makes the running call a long one, whose repeated writes are dropped. */
    public static void pad(int references) {
        UndoLog log = UndoLog.current();
        log.beginEntry(references, 0);
        for (int i = 0; i < references; i++) log.put(null);
        log.endEntry(new Undo() {
            @Override
            protected void undo(UndoLog same) {}
        });
    }

    /** Prints the result of one check. */
    public static void expect(String name, Object actual, Object expected) {
        boolean isRight = String.valueOf(actual).equals(String.valueOf(expected));
        System.out.println(isRight ? "ok " + name : "WRONG " + name + ": " + actual + ", expected " + expected);
    }

    /** Woven code would copy an untracked element that it reads, and roll it back. */
    public static Object get(Object[] all, int index) {
        return all[index];
    }

    public static Object[] append(Object[] all, Object last) {
        Object[] more = Arrays.copyOf(all, all.length + 1);
        more[all.length] = last;
        return more;
    }

    public static Object[] copies(Object[] all) {
        return Arrays.stream(all).map(Plain::copy).toArray();
    }

    /** Returns a copy of a tracked collection, of the JDK's class that it extends. */
    @SuppressWarnings({"unchecked", "rawtypes"})
    private static Object copy(Object of) {
        if (of instanceof BitSet bits) return BitSet.valueOf(bits.toLongArray());
        if (of instanceof SortedMap map) return new TreeMap(map);
        if (of instanceof SortedSet set) return new TreeSet(set);
        if (of instanceof PriorityQueue queue) return new PriorityQueue(new ArrayList(queue));
        Class<?> type = of.getClass();
        while (!type.getName().startsWith("java.")) type = type.getSuperclass();
        try {
            return type.getConstructor(of instanceof Map ? Map.class : Collection.class).newInstance(of);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the contents of a collection, sorted unless its class defines an order. */
    public static String show(Object of) {
        if (of instanceof BitSet) return of.toString();
        List<String> all = new ArrayList<>();
        (of instanceof Map<?, ?> map ? map.entrySet() : (Collection<?>) of).forEach(each -> all.add(each.toString()));
        if (of.getClass().getSimpleName().matches("(Tracked)?((Concurrent)?Hash.*|PriorityQueue)")) all.sort(null);
        return all.toString();
    }
}
