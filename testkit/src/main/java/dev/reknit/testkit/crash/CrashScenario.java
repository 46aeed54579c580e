package dev.reknit.testkit.crash;

import dev.reknit.runtime.store.Folder;

/**
 * A workload on files, with the check that must pass after a crash at any point. Each run creates a new scenario, which
 * records the acknowledged writes in its fields. Its file operations must be deterministic, so only one thread at a
 * time should issue them.
 */
public interface CrashScenario {
    /**
     * Runs the workload, and records acknowledged writes. Exceptions caused by a crash or fault are ignored, except
     * {@link AssertionError}.
     */
    void work(Folder folder) throws Exception;

    /**
     * Recovers after a crash, and throws {@link AssertionError} if a guarantee is violated. It should also write, to
     * expose latent damage. This method is itself crashed, and called again.
     */
    void recover(Folder folder) throws Exception;
}
