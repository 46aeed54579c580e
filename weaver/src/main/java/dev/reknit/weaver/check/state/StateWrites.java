package dev.reknit.weaver.check.state;

import dev.reknit.weaver.check.Hierarchy;
import dev.reknit.weaver.check.MemberAccesses;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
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
 * collections or atomics on an object that it reaches through one. The search follows calls and lambdas, but not into a
 * method with a state annotation. It misses array elements and objects in local variables, so it serves only for
 * warnings. Not thread-safe.
 */
public final class StateWrites {
    private static final Pattern MUTATOR = Pattern.compile("(add|put|remove|retain|replace|clear|set|offer|poll|push"
            + "|pop|merge|compute|sort|increment|decrement|accumulate|update|getAnd|compareAnd)([A-Z].*)?");

    private final ClassIndex index;
    private final Map<String, Map<String, List<Access>>> classes = new HashMap<>();

    public StateWrites(ClassIndex index) {
        this.index = index;
    }

    /** Returns whether a method has a state annotation of its own, as opposed to that of its class. */
    public static boolean isAnnotated(MethodModel method) {
        return method.annotation(JournaledCheck.ANNOTATION).isPresent()
                || method.annotation(AtomicCheck.ANNOTATION).isPresent()
                || method.annotation("Ldev/reknit/Checkpointed;").isPresent();
    }

    /** Returns whether a method of a class is known to change its receiver or, if it is static, its first argument. */
    public boolean areIn(String owner, MethodModel method) {
        return areIn(new Use(false, owner, method.name(), method.descriptor()), new HashSet<>());
    }

    private boolean areIn(Use called, Set<Use> seen) {
        if (RawClassFile.isPlatform(called.owner())) {
            return called.owner().startsWith("java/util/")
                    && MUTATOR.matcher(called.name()).matches();
        }
        return seen.add(called)
                && accesses(called).stream()
                        .filter(each -> isOfState(each, new HashSet<>()))
                        .anyMatch(each -> each.use.isField() ? each.isWrite() : areIn(each.use, seen));
    }

    /** Returns the accesses of a method; none if it has a state annotation. */
    private List<Access> accesses(Use called) {
        for (ClassModel type : superclasses(called)) {
            MethodModel method = type.method(called.name(), called.descriptor()).orElse(null);
            if (method != null) {
                return isAnnotated(method)
                        ? List.of()
                        : classes.computeIfAbsent(type.name(), name -> MemberAccesses.of(name, index))
                                .getOrDefault(called.member(), List.of());
            }
        }
        return List.of();
    }

    /** Returns whether an access starts from the first local variable, and leads through saved fields only. */
    private boolean isOfState(Access access, Set<Use> getters) {
        boolean isSaved = !access.use.isField()
                || superclasses(access.use).stream()
                        .flatMap(each -> each.field(access.use.name()).stream())
                        .limit(1)
                        .anyMatch(State::has);
        return isSaved
                && (access.origin instanceof Access before
                        ? isOfState(before, getters) && yieldsPart(before.use, getters)
                        : Integer.valueOf(0).equals(access.origin));
    }

    /** Returns whether a member yields a part of its receiver, not a copy or builder. JDK methods are assumed to. */
    private boolean yieldsPart(Use member, Set<Use> getters) {
        if (member.isField() || RawClassFile.isPlatform(member.owner()) || !getters.add(member)) {
            return true;
        }
        List<Access> body = accesses(member);
        if (body.isEmpty()) {
            return false;
        }
        Access last = body.get(body.size() - 1);
        return isOfState(last, getters) && yieldsPart(last.use, getters);
    }

    private List<ClassModel> superclasses(Use use) {
        return index.find(use.owner())
                .map(each -> new Hierarchy(each, index).classes())
                .orElse(List.of());
    }
}
