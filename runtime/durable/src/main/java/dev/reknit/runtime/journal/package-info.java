/**
 * The journal of each durable object, and the index of a store's journal. Start reading at
 * {@link dev.reknit.runtime.journal.ObjectLog}.
 *
 * <p>The subpackage {@code records}, below this one, has the formats of the records. The subpackage {@code commands},
 * above it, has the gate of {@link dev.reknit.Journaled} methods, and command logging.
 */
@NullMarked
package dev.reknit.runtime.journal;

import org.jspecify.annotations.NullMarked;
