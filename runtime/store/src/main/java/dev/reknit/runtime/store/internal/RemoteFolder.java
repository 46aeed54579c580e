package dev.reknit.runtime.store.internal;

import dev.reknit.runtime.store.Folder;

/**
 * A backup repository that is reached over a network, so that requests are worth overlapping. Packs are uploaded in the
 * background: one is durable before any later change to another kind of file, or any deletion, rather than after
 * {@link #sync}.
 */
public interface RemoteFolder extends Folder {}
