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
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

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
 * <p>The search misses objects in arrays and local variables. Not thread-safe.
 */
public final class StateWrites {
    private static final Pattern MUTATOR = Pattern.compile("(add|put|remove|retain|replace|clear|set|offer|poll|push"
            + "|pop|merge|compute|sort|increment|decrement|accumulate|update|getAnd|compareAnd)([A-Z].*)?"
            + "|take|drainTo|fill");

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

    /** Returns whether other classes can call a method, and it is known to change its receiver, annotated or not. */
    public boolean isWritingMethod(Use method) {
        return declarationOf(method)
                        .filter(each -> !each.isStatic() && !each.has(Opcodes.ACC_PRIVATE))
                        .isPresent()
                && bodyOf(method).stream()
                        .anyMatch(each ->
                                pathOf(each) != null && (each.isElementWritten || writes(each, new HashSet<>())));
    }

    /** Returns whether a method changes one of the JDK's collections or atomics, or an array. */
    public static boolean isJdkMutator(Use method) {
        return method.owner().startsWith("java/util/")
                && MUTATOR.matcher(method.name()).matches();
    }

    /** Searches a method, unless it is in {@code searched}; that set ends recursion. */
    private boolean changesReceiver(Use method, Set<Use> searched) {
        if (RawClassFile.isPlatform(method.owner())) {
            return isJdkMutator(method);
        }
        if (!searched.add(method)) {
            return false;
        }
        for (Access each : accessesOf(method)) {
            if (pathOf(each) != null && writes(each, searched)) {
                return true;
            }
        }
        return false;
    }

    private boolean writes(Access access, Set<Use> searched) {
        return access.use.isField() ? access.isWrite() : changesReceiver(access.use, searched);
    }

    /** Returns the fields in the chain of an access, such as {@code .cart.items}; null if it is not on state. */
    public @Nullable String pathOf(Access access) {
        return pathOf(access, new HashSet<>());
    }

    /**
     * Follows the chain of an access back to its start.
     *
     * @param examinedGetters the methods that {@link #pathOfResult} has begun to examine, which ends recursion
     */
    private @Nullable String pathOf(Access access, Set<Use> examinedGetters) {
        String start = access.origin instanceof Access previous
                ? pathOfResult(previous, examinedGetters)
                : access.isOnThis() ? "" : null;
        if (start == null || !access.use.isField()) {
            return start;
        }
        return isSavedField(access.use) ? start + '.' + access.use.name() : null;
    }

    /**
     * Returns the path of the value of an access; null for a copy or a builder. JDK methods are assumed to yield a part
     * of their receiver. Any other method is judged by its last access, which is taken to be its result.
     */
    private @Nullable String pathOfResult(Access access, Set<Use> examinedGetters) {
        String path = pathOf(access, examinedGetters);
        Use member = access.use;
        if (path == null
                || member.isField()
                || RawClassFile.isPlatform(member.owner())
                || !examinedGetters.add(member)) {
            return path;
        }
        List<Access> body = accessesOf(member);
        String rest = body.isEmpty() ? null : pathOfResult(body.getLast(), examinedGetters);
        return rest == null ? null : path + rest;
    }

    /** Returns whether the nearest declaration of a field is part of the state. */
    public boolean isSavedField(Use field) {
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
        return declarationOf(method).filter(StateWrites::isAnnotated).isPresent() ? List.of() : bodyOf(method);
    }

    /** Returns the accesses of the nearest declaration of a method; none for the JDK. */
    public List<Access> bodyOf(Use method) {
        return declarerOf(method)
                .map(type -> accessesIn(type).get(method.member()))
                .orElse(List.of());
    }

    /** Returns the nearest declaration of a method, unless it is called on a type of the JDK. */
    public Optional<MethodModel> declarationOf(Use method) {
        return declarerOf(method).flatMap(type -> type.method(method.name(), method.descriptor()));
    }

    private Optional<ClassModel> declarerOf(Use method) {
        return RawClassFile.isPlatform(method.owner())
                ? Optional.empty()
                : ownerAndSuperclasses(method).stream()
                        .filter(type ->
                                type.method(method.name(), method.descriptor()).isPresent())
                        .findFirst();
    }

    /** Returns the accesses of each method of a class, by name and descriptor. */
    public Map<String, List<Access>> accessesIn(ClassModel type) {
        return accessesByClass.computeIfAbsent(type.name(), name -> MemberAccesses.of(name, index));
    }

    private List<ClassModel> ownerAndSuperclasses(Use member) {
        return index.find(member.owner())
                .map(each -> new Hierarchy(each, index).classes())
                .orElse(List.of());
    }
}
