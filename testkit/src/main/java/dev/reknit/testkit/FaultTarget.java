package dev.reknit.testkit;

import dev.reknit.runtime.Guarded;
import dev.reknit.runtime.PooledMethod;
import org.jspecify.annotations.Nullable;

/**
 * The methods and pool members that a fault applies to.
 *
 * @param type the class or interface; null for all guarded methods
 * @param name the method, guard or pool field; null for all of the type
 * @param member the id of a pool member; null for all members, and for guarded methods
 */
record FaultTarget(
        @Nullable Class<?> type,
        @Nullable String name,
        @Nullable String member) {
    boolean hasMethod(Guarded method, Class<?> bean) {
        return member == null && (type == null || type.isAssignableFrom(bean)) && isNamed(method.name());
    }

    /** Returns whether this place names the field of a pool, or the pool's interface. */
    boolean hasPool(PooledMethod method, Class<?> ofPool) {
        if (type == null) {
            return member != null;
        }
        Class<?> owner = method.site().owner();
        boolean byField =
                method.site().member().equals(name) && (type.isAssignableFrom(owner) || owner.isAssignableFrom(type));
        return byField || (type.isInterface() && type.isAssignableFrom(ofPool) && isNamed(method.name()));
    }

    boolean hasMember(String id) {
        return member == null || member.equals(id);
    }

    private boolean isNamed(String method) {
        return name == null || name.equals(method);
    }

    @Override
    public String toString() {
        return (type == null ? "everywhere" : "in " + type.getSimpleName())
                + (name == null ? "" : "." + name)
                + (member == null ? "" : " for the member " + member);
    }
}
