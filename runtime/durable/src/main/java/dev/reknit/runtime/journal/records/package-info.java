/**
 * The one decoder of the records of a journal. {@code docs/reference/format.md} has their layout.
 * Start reading at {@link dev.reknit.runtime.journal.records.JournalRecord}.
 */
@NullMarked
package dev.reknit.runtime.journal.records;

import org.jspecify.annotations.NullMarked;
