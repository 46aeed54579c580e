/**
 * Finds out what recovery would do with a store, without changing it or constructing a durable object.
 * Start reading at {@link dev.reknit.runtime.durable.check.RecoveryCheck}.
 */
@NullMarked
package dev.reknit.runtime.durable.check;

import org.jspecify.annotations.NullMarked;
