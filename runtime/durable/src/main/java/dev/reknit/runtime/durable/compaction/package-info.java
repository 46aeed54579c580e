/**
 * Limits the size of a store's log by moving its records into packs. Compaction does not need the application's
 * classes. Start reading at {@link dev.reknit.runtime.durable.compaction.Compactor}.
 */
@NullMarked
package dev.reknit.runtime.durable.compaction;

import org.jspecify.annotations.NullMarked;
