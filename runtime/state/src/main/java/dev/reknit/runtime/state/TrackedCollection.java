package dev.reknit.runtime.state;

/**
 * Marks the collections that write their own changes into the {@link UndoLog} of the changing thread, regardless of
 * whether the caller is woven code, the JDK, or a library.
 *
 * @hidden Internal; not part of the API.
 */
public interface TrackedCollection {}
