package dev.reknit.weaver.select;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.state.StateWrites;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.RawClassFile;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a retried method that changes an object which a repository outside the state has returned. If the repository
 * creates that object during the call, a rollback leaves it as it is, and the next attempt may get it again. Has the
 * limits of {@link StateWrites}.
 *
 * @param subtypes returns the known direct subtypes of a type; null if they are unknown
 */
record LoadedObjects(
        AnnotationUse at, StateWrites writes, @Nullable Function<String, Set<String>> subtypes) {

    private static final String IDEMPOTENT = "Ldev/reknit/Idempotent;";

    /** A method of the class, and the slots of those parameters that hold loaded objects. */
    private record Call(Use method, Set<Integer> loaded) {}

    void check(MethodPlan plan, Problems problems) {
        Applied retry = plan.applied(PolicyAnnotation.RETRY);
        if (retry == null
                || (retry.values().number("maxRetries") == 0 && !retry.values().flag("awaitRecovery"))
                || (at.hasPolicy(IDEMPOTENT) && !at.declares(IDEMPOTENT, "value", false))) {
            return;
        }
        Set<String> changes = new TreeSet<>();
        Use method = new Use(
                /* isField= */ false,
                at.type().name(),
                at.guarded().name(),
                at.guarded().descriptor());
        search(new Call(method, Set.of()), new HashSet<>(), changes);
        if (!changes.isEmpty()) {
            problems.error(
                    at,
                    "changes an object that it has loaded, by " + String.join(", ", changes)
                            + ", and an object that is created during the call is not rolled back, so a retry"
                            + " may change it twice; make the change in a @Checkpointed method of that object, or load it"
                            + " before the call and pass it with arguments = true, or annotate this method with"
                            + " @Idempotent if each attempt loads a new object");
        }
    }

    private void search(Call call, Set<Call> searched, Set<String> changes) {
        for (Access each : searched.add(call) ? writes.bodyOf(call.method) : List.<Access>of()) {
            examine(each, loadedOperands(each, call.loaded, HashSet::new), searched, changes);
            if (consumesLoaded(each, call.loaded) && each.operands.get(1) instanceof Access task && task.isLambda()) {
                Set<Integer> loaded = loadedOperands(task, call.loaded, HashSet::new);
                loaded.add(task.operands.size()); // The element follows the captured values.
                examine(task, loaded, searched, changes);
            }
        }
    }

    private void examine(Access access, Set<Integer> loaded, Set<Call> searched, Set<String> changes) {
        String owner = access.use.owner();
        if (isOwnCall(access)) {
            search(new Call(access.use, loaded), searched, changes);
        } else if (loaded.contains(0)
                && Application.of(at.index(), at.type().name()).has(owner)
                && isPlainWrite(access)) {
            changes.add(owner.substring(owner.lastIndexOf('/') + 1) + '.' + access.use.name());
        }
    }

    private boolean isOwnCall(Access access) {
        String owner = access.use.owner();
        return !access.use.isField()
                && (owner.equals(at.type().name())
                        || (access.isOnThis()
                                && !RawClassFile.isPlatform(owner)
                                && at.types().is(at.type().name(), owner)));
    }

    /** Returns whether a JDK method, such as {@code forEach}, passes loaded objects to a consumer. */
    private boolean consumesLoaded(Access access, Set<Integer> parameters) {
        if (!RawClassFile.isPlatform(access.use.owner())
                || access.operands.size() != 2
                || !access.use.descriptor().equals("(Ljava/util/function/Consumer;)V")) {
            return false;
        }
        for (Access each = access.source; each != null; each = each.source) {
            if (each.use.descriptor().contains("Ljava/util/function/Function;")) {
                return false; // The function may have mapped the loaded objects to new ones.
            }
        }
        return isLoaded(access.operands.get(0), parameters, new HashSet<>());
    }

    private boolean isPlainWrite(Access access) {
        boolean isDurable = at.index()
                .find(access.use.owner())
                .flatMap(each -> at.index().annotation(each, PolicyAnnotation.CHECKPOINTED.descriptor()))
                .isPresent();
        return !isDurable
                && (access.isWrite()
                        || writes.declarationOf(access.use)
                                .filter(each -> writes.changesState(access.use.owner(), each))
                                .isPresent());
    }

    /** Returns the slots of the operands that are loaded, given those of the enclosing method's parameters. */
    private Set<Integer> loadedOperands(Access access, Set<Integer> parameters, Supplier<Set<Access>> seen) {
        Set<Integer> loaded = new HashSet<>();
        for (int slot = 0; slot < access.operands.size(); slot++) {
            if (isLoaded(access.operands.get(slot), parameters, seen.get())) {
                loaded.add(slot);
            }
        }
        return loaded;
    }

    /** Follows an operand back through getters, the JDK's containers and the class's own methods. */
    private boolean isLoaded(@Nullable Object operand, Set<Integer> parameters, Set<Access> seen) {
        if (!(operand instanceof Access value)) {
            return operand instanceof Integer slot && parameters.contains(slot);
        }
        if (value.use.isField() || !seen.add(value)) {
            return false;
        }
        if (isOwnCall(value)) {
            List<Access> body = writes.bodyOf(value.use);
            return !body.isEmpty() && isLoaded(body.getLast(), loadedOperands(value, parameters, () -> seen), seen);
        }
        return isOnRepository(value)
                || (!value.operands.isEmpty() && isLoaded(value.operands.get(0), parameters, seen));
    }

    /** Returns whether the receiver is in a field outside the state, or has no implementation that could be woven. */
    private boolean isOnRepository(Access call) {
        String owner = call.use.owner();
        if (RawClassFile.isPlatform(owner)
                || call.source == null
                || !call.source.use.isField()
                || !call.source.isOnThis()) {
            return false;
        }
        return writes.pathOf(call.source) == null
                || (subtypes != null
                        && subtypes.apply(owner).isEmpty()
                        && at.index()
                                .find(owner)
                                .filter(ClassModel::isInterface)
                                .isPresent()
                        && Application.of(at.index(), at.type().name()).has(owner));
    }
}
