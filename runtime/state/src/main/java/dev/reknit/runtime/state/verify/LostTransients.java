package dev.reknit.runtime.state.verify;

import dev.reknit.runtime.internal.Host;
import dev.reknit.runtime.state.verify.CopyNode.Member;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the transient fields that hold a value now, and would be null, 0 or false after a recovery.
 *
 * <p>Recovery creates most objects without a constructor, so their decoded copies show the result. The durable object
 * and the objects in its final fields are constructed again instead. Their transient fields are compared with those
 * that the constructor had set in this process.
 */
public final class LostTransients {
    private final Set<CopyNode> constructed;
    private final Set<Field> unsetByConstructor;

    /**
     * Prepares the check of a live state.
     *
     * @param unsetByConstructor the result of {@link #unsetIn} for the newly constructed object
     */
    public LostTransients(DeepCopy live, Set<Field> unsetByConstructor) {
        this.constructed = constructed(live);
        this.unsetByConstructor = unsetByConstructor;
    }

    /** Returns the transient fields that are unset in all objects that the constructor has put into final fields. */
    public static Set<Field> unsetIn(DeepCopy state) {
        Set<CopyNode> constructed = constructed(state);
        Set<Field> unset = new HashSet<>();
        constructed.forEach(each -> unset.addAll(each.unsetTransients));
        constructed.forEach(each -> each.setTransients.forEach(unset::remove));
        return unset;
    }

    /** Returns the root, and the objects to which only final fields and immutable collections lead. */
    private static Set<CopyNode> constructed(DeepCopy state) {
        Set<CopyNode> found = new HashSet<>();
        Deque<CopyNode> pending = new ArrayDeque<>(List.of(state.top()));
        for (CopyNode next = pending.poll(); next != null; next = pending.poll()) {
            if (found.add(next)) {
                next.fields.stream().filter(Member::isFinal).map(Member::node).forEach(pending::add);
                if (!next.isMutable()) {
                    pending.addAll(next.elements);
                }
            }
        }
        return found;
    }

    /** Returns a field that a live object would lose; null if there is none. */
    @Nullable
    Field find(CopyNode live, CopyNode decoded) {
        for (Field each : live.setTransients) {
            if (constructed.contains(live)
                    ? unsetByConstructor.contains(each) && !isInjected(each, live)
                    : decoded.unsetTransients.contains(each)) {
                return each;
            }
        }
        return null;
    }

    /** Returns whether a field holds a bean, which its container injects after each construction. */
    private static boolean isInjected(Field field, CopyNode holder) {
        try {
            return Host.isComponent(field.get(holder.object));
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
