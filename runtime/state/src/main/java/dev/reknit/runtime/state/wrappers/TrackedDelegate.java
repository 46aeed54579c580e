package dev.reknit.runtime.state.wrappers;

/**
 * A collection that keeps all its elements in a tracked collection. Copying it therefore saves only the reference to
 * that collection.
 */
public interface TrackedDelegate {}
