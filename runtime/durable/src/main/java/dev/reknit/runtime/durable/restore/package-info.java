/**
 * Reads the past states of objects, and restores them.
 * Start reading at {@link dev.reknit.runtime.durable.restore.Timeline}.
 */
@NullMarked
package dev.reknit.runtime.durable.restore;

import org.jspecify.annotations.NullMarked;
