/**
 * Stored bytes without classes: parses, indexes, edits and writes the records of {@code docs/reference/format.md}.
 * Nothing here loads a class of the application or creates one of its objects. Start reading at
 * {@link dev.reknit.runtime.encoding.stored.StoredGraph}.
 */
@NullMarked
package dev.reknit.runtime.encoding.stored;

import org.jspecify.annotations.NullMarked;
