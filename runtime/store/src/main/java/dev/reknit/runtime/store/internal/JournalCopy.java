package dev.reknit.runtime.store.internal;

import dev.reknit.runtime.store.Folder;
import java.time.Instant;

/**
 * A state of a store that is not a backup: one at a site, or the store that a restore replaces.
 *
 * @param files read-only
 * @param asOf the state has all calls that were acknowledged before this time
 */
public record JournalCopy(Folder files, CopyInfo info, Instant asOf) {}
