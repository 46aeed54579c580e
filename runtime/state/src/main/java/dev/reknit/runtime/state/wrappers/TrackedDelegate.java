package dev.reknit.runtime.state.wrappers;

/** A collection that keeps all its elements in a tracked collection, so that a copy of it holds one reference. */
public interface TrackedDelegate {}
