package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * Puts files back as they were when the method throws: contents, links, permissions and times. What it has created there is deleted.
 *
 * <pre>{@code
 * @BackedUp("data/reports")
 * void rewriteReports() throws IOException { ... }
 * }</pre>
 *
 * <p>The files are backed up before each attempt, so each attempt of a {@link Retry} finds what the first one found. Only those are read that have
 * changed since the call before. If the method returns a stage, they are put back when that fails. If the caller has cancelled, or the time
 * was over, they are put back when it ends.
 *
 * <p>Calls on the same files take turns, since putting back would undo the work of the other; also those of several programs, if they name the same
 * path. A call within another one, on the same thread, goes on at once. What code without the annotation writes there meanwhile is put back, too.
 * Stores of durable objects and folders of backups are left alone.
 *
 * <p>If the process dies in the method, the files stay as they are. The next call says so in the log, and keeps the backup for {@code reknit restore}.
 *
 * <p>Needs {@code reknit-durable}, which {@code reknit-runtime} brings.
 *
 * @see BackedUpException
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface BackedUp {
    /** One or more folders or files, from the working directory; they need not be there yet. Example: {@code {"data/reports", "index.json"}}. */
    String[] value();

    /** A folder that has the folders of backups. Unless told, that of {@code data/reports} is beside it: {@code data/.reports.reknit-backup}. */
    String to() default "";

    /** Glob patterns of names or paths that are neither backed up nor rolled back. Example: {@code "*.tmp"}. */
    String[] exclude() default {};

    /** How long an attempt may wait for other calls on its files, in {@link #maxWaitUnit()}; 0 or more. */
    @InUnit("maxWaitUnit")
    long maxWait() default 60;

    /** The unit of {@link #maxWait()}. */
    ChronoUnit maxWaitUnit() default ChronoUnit.SECONDS;
}
