/**
 * Decides whether a call that finds the lock of an object held waits, overtakes the holder, or fails with a deadlock.
 * Start reading at {@link dev.reknit.runtime.state.locks.LockWait}.
 *
 * <p>The locks themselves are in the root package: {@code InstanceLock}, {@code HeldLocks} and
 * {@code Waiter}. This package uses no other subpackage.
 */
@NullMarked
package dev.reknit.runtime.state.locks;

import org.jspecify.annotations.NullMarked;
