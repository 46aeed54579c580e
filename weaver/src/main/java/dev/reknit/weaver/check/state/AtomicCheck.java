package dev.reknit.weaver.check.state;

import dev.reknit.Atomic;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.NestTraversal;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Units;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Validates uses of {@link Atomic}. */
public final class AtomicCheck implements Check {
    public static final String ANNOTATION = "Ldev/reknit/Atomic;";
    private static final String CHECKPOINTED = "Ldev/reknit/Checkpointed;";

    /** The class through which a database joins a transaction. */
    private static final String ATOMIC_DATA_SOURCE = "dev/reknit/jdbc/AtomicDataSource";

    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        MethodModel method = annotationUse.guarded();
        if (method.isAsynchronous()) {
            problems.error(
                    annotationUse,
                    "returns a stage: other calls could use the objects before it completes, and see"
                            + " changes that are later rolled back; annotate a method that returns when the change"
                            + " is done");
        }
        if (annotationUse.annotation().number("lockTimeout") < 1) {
            problems.error(
                    annotationUse,
                    "lockTimeout",
                    annotationUse.annotation().number("lockTimeout"),
                    "1 or more",
                    "is out of range");
        }
        Units.check(annotationUse, problems, "lockTimeoutUnit", List.of("lockTimeout"));
        checkNoOtherStatePolicy(annotationUse, method, problems);
        StateWalk walk = StateWalk.captured(annotationUse.types());
        if (annotationUse.annotation().flag("arguments")) {
            walk.arguments(method, ", or leave arguments = false");
        }
        if (!method.isStatic() && !DurableCheck.isDurable(annotationUse)) {
            walk.object(annotationUse.type());
        }
        for (StateWalk.Obstacle each : walk.obstacles()) {
            each.report(annotationUse, problems);
        }
        FileChanges.check(annotationUse, problems);
        checkOutside(annotationUse, problems);
    }

    private static void checkNoOtherStatePolicy(AnnotationUse annotationUse, MethodModel method, Problems problems) {
        if (method.annotation(JournaledCheck.ANNOTATION).isPresent()) {
            problems.error(
                    annotationUse,
                    "cannot be combined with @Journaled: an atomic call is durable when it returns;"
                            + " remove @Journaled");
        }
        if (method.annotation(CHECKPOINTED).isPresent()) {
            problems.error(
                    annotationUse,
                    "cannot be combined with @Checkpointed on the method: a call that throws is rolled"
                            + " back, whatever it threw; remove @Checkpointed from the method");
        }
    }

    /** Reports the databases that are not enlisted in the transaction. */
    private static void checkOutside(AnnotationUse annotationUse, Problems problems) {
        Set<String> databases = new TreeSet<>();
        NestTraversal.forEachCallOfPlatform(annotationUse, (owner, name, descriptor) -> {
            String shown = owner.substring(owner.lastIndexOf('/') + 1);
            if (owner.startsWith("java/sql/") && name.startsWith("execute")) {
                databases.add(shown + "." + name + "(…)");
            }
        });
        if (!databases.isEmpty()
                && annotationUse.types().index().find(ATOMIC_DATA_SOURCE).isEmpty()) {
            String outside = " a database by " + String.join(", ", databases)
                    + ", which commits separately; enlist it with an AtomicDataSource of reknit-jdbc, or"
                    + " change it when the call has returned";
            // JDBC defines executeUpdate, executeBatch and their large forms as writes. The others may be queries.
            if (databases.stream().anyMatch(each -> each.endsWith("Update(…)") || each.endsWith("Batch(…)"))) {
                problems.error(annotationUse, "changes" + outside);
            } else {
                problems.warning(WeaveCode.ATOMIC_DATABASE_EXCLUDED, annotationUse, "may change" + outside);
            }
        }
    }
}
