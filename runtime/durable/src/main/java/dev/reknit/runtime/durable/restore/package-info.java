/**
 * Restores the past states of live objects.
 * Start reading at {@link dev.reknit.runtime.durable.restore.LiveRestore}.
 */
@NullMarked
package dev.reknit.runtime.durable.restore;

import org.jspecify.annotations.NullMarked;
