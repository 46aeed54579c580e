package dev.reknit.workflow.internal;

/**
 * Thrown when a run has another owner or epoch, so that nothing was written.
 *
 * @hidden Internal; not part of the API.
 */
public final class FencedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Creates the exception for a run, as its former owner knew it. */
    public FencedException(StoredRun run) {
        super("this process no longer owns a run of " + run.name() + " (epoch " + run.epoch() + ")");
    }
}
