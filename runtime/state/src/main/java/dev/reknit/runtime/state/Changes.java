package dev.reknit.runtime.state;

/**
 * Receives the changes of checkpointed calls on one object.
 *
 * @deprecated Renamed to {@link CommitListener}.
 * @hidden Internal; not part of the API.
 */
@Deprecated
public interface Changes extends CommitListener {}
