/**
 * Packs: immutable, sorted files that hold the compacted log of many objects. {@code docs/reference/format.md} has the
 * layout. Start reading at {@link dev.reknit.runtime.durable.pack.Packs}.
 */
@NullMarked
package dev.reknit.runtime.durable.pack;

import org.jspecify.annotations.NullMarked;
