package dev.reknit.runtime.store.internal;

import dev.reknit.runtime.store.Folder;

/**
 * A backup repository that is reached over a network, so that requests are worth overlapping. Packs are uploaded in the
 * background, so a pack is not necessarily durable after {@link #sync}. Instead, it is durable before any later
 * deletion, and before any later change to another kind of file.
 */
public interface RemoteFolder extends Folder {}
