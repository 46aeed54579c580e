/**
 * Chooses the journal mode of a durable class, and validates methods that are replayed or replicated.
 * Start reading at {@link dev.reknit.weaver.check.replay.JournalChoice}.
 */
@NullMarked
package dev.reknit.weaver.check.replay;

import org.jspecify.annotations.NullMarked;
