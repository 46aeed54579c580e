/**
 * Bounds the log of a store by moving its records into packs, without the classes of the application.
 * Start reading at {@link dev.reknit.runtime.durable.compaction.Compactor}.
 */
@NullMarked
package dev.reknit.runtime.durable.compaction;

import org.jspecify.annotations.NullMarked;
