package dev.reknit.weaver.check.state;

import dev.reknit.weaver.check.Hierarchy;
import dev.reknit.weaver.check.MemberAccesses;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds evidence that a method changes its object's state: it assigns a saved field, or calls a mutator of the JDK's
 * collections or atomics on an object that it reaches through saved fields.
 *
 * <p>The search reads a method as a list of {@linkplain Access accesses}, which are its field instructions and calls.
 * Each knows the origin of its receiver, so {@code this.orders.add(x)} forms a <i>chain</i>: the call {@code add}, the
 * field {@code orders}, and {@code this}. An access is <i>on state</i> if its chain starts at {@code this}, and leads
 * only through saved fields and getters. Calls and lambdas on state are searched in turn, except for methods that have
 * a state annotation ({@link #isAnnotated}).
 *
 * <p>The search misses array elements and objects in local variables, so it serves only for warnings. Not thread-safe.
 */
public final class StateWrites {
    private static final Pattern MUTATOR = Pattern.compile("(add|put|remove|retain|replace|clear|set|offer|poll|push"
            + "|pop|merge|compute|sort|increment|decrement|accumulate|update|getAnd|compareAnd)([A-Z].*)?");

    /** The origin of local variable 0, which is {@code this}, or the first argument of a static method. */
    private static final Integer FIRST_LOCAL = 0;

    private final ClassIndex index;

    /** A cache of the accesses of each method: by class, and then by method name and descriptor. */
    private final Map<String, Map<String, List<Access>>> accessesByClass = new HashMap<>();

    public StateWrites(ClassIndex index) {
        this.index = index;
    }

    /** Returns whether a method itself, and not just its class, is journaled, atomic or checkpointed. */
    public static boolean isAnnotated(MethodModel method) {
        return method.annotation(JournaledCheck.ANNOTATION).isPresent()
                || method.annotation(AtomicCheck.ANNOTATION).isPresent()
                || method.annotation("Ldev/reknit/Checkpointed;").isPresent();
    }

    /** Returns whether a method of a class is known to change its receiver or, if it is static, its first argument. */
    public boolean changesState(String owner, MethodModel method) {
        return changesReceiver(
                new Use(/* isField= */ false, owner, method.name(), method.descriptor()), new HashSet<>());
    }

    /** Searches a method, unless it is in {@code searched}; that set ends recursion. */
    private boolean changesReceiver(Use method, Set<Use> searched) {
        if (RawClassFile.isPlatform(method.owner())) {
            return method.owner().startsWith("java/util/")
                    && MUTATOR.matcher(method.name()).matches();
        }
        if (!searched.add(method)) {
            return false;
        }
        for (Access each : accessesOf(method)) {
            if (isOnState(each, new HashSet<>()) && writes(each, searched)) {
                return true;
            }
        }
        return false;
    }

    private boolean writes(Access access, Set<Use> searched) {
        return access.use.isField() ? access.isWrite() : changesReceiver(access.use, searched);
    }

    /**
     * Follows the chain of an access back to its start.
     *
     * @param examinedGetters the methods that {@link #yieldsPartOfReceiver} has begun to examine, which ends recursion
     */
    private boolean isOnState(Access access, Set<Use> examinedGetters) {
        if (access.use.isField() && !isSavedField(access.use)) {
            return false;
        }
        if (access.origin instanceof Access previous) {
            return isOnState(previous, examinedGetters) && yieldsPartOfReceiver(previous.use, examinedGetters);
        }
        return FIRST_LOCAL.equals(access.origin);
    }

    /**
     * Returns whether a member yields a part of its receiver, rather than a copy or a builder. A field does, and JDK
     * methods are assumed to. Any other method is judged by its last access, which is taken to be its result.
     */
    private boolean yieldsPartOfReceiver(Use member, Set<Use> examinedGetters) {
        if (member.isField() || RawClassFile.isPlatform(member.owner())) {
            return true;
        }
        if (!examinedGetters.add(member)) {
            return true;
        }
        List<Access> body = accessesOf(member);
        if (body.isEmpty()) {
            return false;
        }
        Access last = body.get(body.size() - 1);
        return isOnState(last, examinedGetters) && yieldsPartOfReceiver(last.use, examinedGetters);
    }

    /** Returns whether the nearest declaration of a field is part of the state. */
    private boolean isSavedField(Use field) {
        for (ClassModel type : ownerAndSuperclasses(field)) {
            FieldModel declared = type.field(field.name()).orElse(null);
            if (declared != null) {
                return State.has(declared);
            }
        }
        return false;
    }

    /** Returns the accesses of the nearest declaration of a method; none if that has a state annotation. */
    private List<Access> accessesOf(Use method) {
        for (ClassModel type : ownerAndSuperclasses(method)) {
            MethodModel declared =
                    type.method(method.name(), method.descriptor()).orElse(null);
            if (declared != null) {
                return isAnnotated(declared) ? List.of() : accessesIn(type).getOrDefault(method.member(), List.of());
            }
        }
        return List.of();
    }

    private Map<String, List<Access>> accessesIn(ClassModel type) {
        return accessesByClass.computeIfAbsent(type.name(), name -> MemberAccesses.of(name, index));
    }

    private List<ClassModel> ownerAndSuperclasses(Use member) {
        return index.find(member.owner())
                .map(each -> new Hierarchy(each, index).classes())
                .orElse(List.of());
    }
}
