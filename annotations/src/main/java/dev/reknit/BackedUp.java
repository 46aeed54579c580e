package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * Rolls back files when the method throws: contents, links, permissions and times. Files that it created are deleted.
 *
 * <pre>{@code
 * @BackedUp("data/reports")
 * void rewriteReports() throws IOException { ... }
 * }</pre>
 *
 * <p>The files are backed up before each attempt, so every attempt of a {@link Retry} starts from the same files. Only
 * files that changed since the previous call are read. If the method returns a stage, the files are restored when the
 * stage fails; after a cancellation or timeout, when it finishes.
 *
 * <p>Calls on the same path run one at a time, even across processes, because a rollback would undo the other call's
 * work. Nested calls on one thread do not wait. Concurrent writes by unannotated code are rolled back too. Stores of
 * durable objects and backup repositories are excluded.
 *
 * <p>If the process dies in the method, the files are not rolled back. The next call logs this, and keeps the backup
 * for {@code reknit restore}.
 *
 * <p>Needs {@code reknit-durable}, which {@code reknit-runtime} brings.
 *
 * @see BackedUpException
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface BackedUp {
    /**
     * One or more folders or files, relative to the working directory; they need not exist yet. Example: {@code
     * {"data/reports", "index.json"}}.
     */
    String[] value();

    /**
     * The parent folder of the backup repositories. By default, {@code data/reports} is backed up to
     * {@code data/.reports.reknit-backup}.
     */
    String to() default "";

    /** Glob patterns of names or paths that are neither backed up nor rolled back. Example: {@code "*.tmp"}. */
    String[] exclude() default {};

    /** How long an attempt may wait for other calls on its files, in {@link #maxWaitUnit()}; 0 or more. */
    @InUnit("maxWaitUnit")
    long maxWait() default 60;

    /** The unit of {@link #maxWait()}. */
    ChronoUnit maxWaitUnit() default ChronoUnit.SECONDS;
}
