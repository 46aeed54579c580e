package dev.reknit.weaver.track;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Watches all objects of a state. Finds the written ones by comparing their fields, and collects the reported ones. */
final class Written extends ChangeTracker {
    private final Set<Object> reported = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Object> met = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Map<Marked, List<Object>> before = new IdentityHashMap<>();

    /** Watches everything that is currently reachable from an object. */
    void watch(Object root) throws IllegalAccessException {
        reported.clear();
        met.clear();
        before.clear();
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> ahead = new ArrayDeque<>(List.of(root));
        for (Object next = ahead.poll(); next != null; next = ahead.poll()) {
            if (seen.add(next)) {
                if (next instanceof Marked marked) {
                    keep(marked, seen.size());
                    before.put(marked, fields(marked));
                }
                parts(next).stream().filter(each -> each != null).forEach(ahead::add);
            }
        }
    }

    @Override
    protected void notified(Marked object) {
        reported.add(object);
    }

    @Override
    protected boolean handedOut(Marked holder, Object part) {
        met.add(holder);
        return false;
    }

    /** The objects that have exposed untracked parts. */
    Set<Object> met() {
        return met;
    }

    Set<Object> reported() {
        return reported;
    }

    /** Returns the objects whose fields have changed since watching began. */
    Set<Object> changed() throws IllegalAccessException {
        Set<Object> changed = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Map.Entry<Marked, List<Object>> each : before.entrySet()) {
            List<Object> now = fields(each.getKey());
            for (int i = 0; i < now.size(); i++) {
                Object then = each.getValue().get(i);
                boolean same = then instanceof Number || then instanceof Character || then instanceof Boolean
                        ? then.equals(now.get(i))
                        : then == now.get(i);
                if (!same) {
                    changed.add(each.getKey());
                }
            }
        }
        return changed;
    }

    private static Collection<?> parts(Object object) throws IllegalAccessException {
        if (object instanceof Object[] array) {
            return Arrays.asList(array);
        }
        if (object instanceof Collection<?> elements) {
            return new ArrayList<>(elements);
        }
        if (object instanceof Map<?, ?> map) {
            List<Object> all = new ArrayList<>(map.keySet());
            all.addAll(map.values());
            return all;
        }
        return object.getClass().getClassLoader() instanceof TrackedLoader ? fields(object) : List.of();
    }

    private static List<Object> fields(Object object) throws IllegalAccessException {
        List<Object> values = new ArrayList<>();
        for (Class<?> each = object.getClass();
                each.getClassLoader() instanceof TrackedLoader;
                each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !Modifier.isTransient(field.getModifiers())) {
                    field.setAccessible(true);
                    values.add(field.get(object));
                }
            }
        }
        return values;
    }
}
