package dev.reknit.weaver.check.state;

import dev.reknit.Atomic;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.OtherThreads;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.Surroundings;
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
    public void check(Subject subject, Problems problems) {
        MethodModel method = subject.guarded();
        if (method.isAsynchronous()) {
            problems.error(
                    subject,
                    "returns a stage: other calls could use the objects before it completes, and see"
                            + " changes that are later rolled back; annotate a method that returns when the change"
                            + " is done");
        }
        if (subject.annotation().number("lockTimeout") < 1) {
            problems.error(
                    subject, "lockTimeout", subject.annotation().number("lockTimeout"), "1 or more", "is out of range");
        }
        Units.check(subject, problems, "lockTimeoutUnit", List.of("lockTimeout"));
        checkNoOtherStatePolicy(subject, method, problems);
        StateWalk walk = StateWalk.captured(subject.types());
        if (subject.annotation().flag("arguments")) {
            walk.arguments(method, ", or leave arguments = false");
        }
        if (!method.isStatic() && !DurableCheck.isDurable(subject)) {
            walk.object(subject.type());
        }
        for (StateWalk.Obstacle each : walk.obstacles()) {
            each.report(subject, problems);
        }
        FileChanges.check(subject, problems);
        checkOutside(subject, problems);
    }

    private static void checkNoOtherStatePolicy(Subject subject, MethodModel method, Problems problems) {
        if (method.annotation(JournaledCheck.ANNOTATION).isPresent()) {
            problems.error(
                    subject,
                    "cannot be combined with @Journaled: an atomic call is durable when it returns;"
                            + " remove @Journaled");
        }
        if (method.annotation(CHECKPOINTED).isPresent()) {
            problems.error(
                    subject,
                    "cannot be combined with @Checkpointed on the method: a call that throws is rolled"
                            + " back, whatever it threw; remove @Checkpointed from the method");
        }
    }

    /** Reports work outside the transaction: other threads, and databases that are not enlisted. */
    private static void checkOutside(Subject subject, Problems problems) {
        Set<String> databases = new TreeSet<>();
        Set<String> threads = OtherThreads.calls(subject);
        Surroundings.forEachCallOfPlatform(subject, (owner, name, descriptor) -> {
            String shown = owner.substring(owner.lastIndexOf('/') + 1);
            if (owner.startsWith("java/sql/") && name.startsWith("execute")) {
                databases.add(shown + "." + name + "(…)");
            }
        });
        if (!threads.isEmpty()) {
            problems.warning(
                    WeaveCode.ATOMIC_THREADS_EXCLUDED,
                    subject,
                    "hands work to other threads by " + String.join(", ", threads)
                            + ", which are outside the transaction: their changes are not rolled back, and they"
                            + " block on the objects that it holds; do that work in this thread, or when the call"
                            + " has returned");
        }
        if (!databases.isEmpty()
                && subject.types().index().find(ATOMIC_DATA_SOURCE).isEmpty()) {
            String outside = " a database by " + String.join(", ", databases)
                    + ", which commits separately; enlist it with an AtomicDataSource of reknit-jdbc, or"
                    + " change it when the call has returned";
            // JDBC defines executeUpdate, executeBatch and their large forms as writes. The others may be queries.
            if (databases.stream().anyMatch(each -> each.endsWith("Update(…)") || each.endsWith("Batch(…)"))) {
                problems.error(subject, "changes" + outside);
            } else {
                problems.warning(WeaveCode.ATOMIC_DATABASE_EXCLUDED, subject, "may change" + outside);
            }
        }
    }
}
