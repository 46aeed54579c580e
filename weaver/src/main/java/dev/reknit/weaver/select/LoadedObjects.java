package dev.reknit.weaver.select;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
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
import org.jspecify.annotations.Nullable;

/**
 * Warns of a retried method that changes an object which a repository outside the state has returned. If the repository
 * creates that object during the call, a rollback leaves it as it is, and the next attempt may get it again. Has the
 * limits of {@link StateWrites}.
 *
 * @param subtypes returns the known direct subtypes of a type
 */
record LoadedObjects(Subject at, StateWrites writes, Function<String, Set<String>> subtypes) {

    void check(Problems problems) {
        Set<String> changes = new TreeSet<>();
        search(
                new Use(
                        /* isField= */ false,
                        at.type().name(),
                        at.guarded().name(),
                        at.guarded().descriptor()),
                new HashSet<>(),
                changes);
        if (!changes.isEmpty()) {
            problems.warning(
                    WeaveCode.RETRY_CHANGES_LOADED_OBJECT,
                    at,
                    "changes an object that it has loaded, by " + String.join(", ", changes)
                            + ", and an object that is created during the call is not rolled back, so a retry may change it twice; load it before the call, or use one transaction for each attempt, or make the change in a @Checkpointed method of that object");
        }
    }

    private void search(Use method, Set<Use> searched, Set<String> changes) {
        Application application = Application.of(at.index(), at.type().name());
        for (Access each : searched.add(method) ? writes.bodyOf(method) : List.<Access>of()) {
            String owner = each.use.owner();
            if (!each.use.isField() && owner.equals(at.type().name())) {
                search(each.use, searched, changes);
            } else if (application.has(owner) && isLoaded(each.source, new HashSet<>()) && isPlainWrite(each)) {
                changes.add(owner.substring(owner.lastIndexOf('/') + 1) + '.' + each.use.name());
            }
        }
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

    /** Follows a value back through getters, the JDK's containers and the class's own methods. */
    private boolean isLoaded(@Nullable Access value, Set<Access> seen) {
        if (value == null || value.use.isField() || !seen.add(value)) {
            return false;
        }
        if (value.use.owner().equals(at.type().name())) {
            List<Access> body = writes.bodyOf(value.use);
            return !body.isEmpty() && isLoaded(body.get(body.size() - 1), seen);
        }
        return isOnRepository(value) || isLoaded(value.source, seen);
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
                || (subtypes.apply(owner).isEmpty()
                        && at.index()
                                .find(owner)
                                .filter(ClassModel::isInterface)
                                .isPresent()
                        && Application.of(at.index(), at.type().name()).has(owner));
    }
}
