/**
 * The stored form of durable objects: checkpoint files, journal records and packs, read without live objects or the
 * application's classes. {@code docs/reference/format.md} has the layout.
 * Start reading at {@link dev.reknit.runtime.durable.format.StoreIndex}.
 */
@NullMarked
package dev.reknit.runtime.durable.format;

import org.jspecify.annotations.NullMarked;
