/**
 * Locks and leader election across processes: {@link dev.reknit.Locked} and {@link dev.reknit.LeaderOnly}. Start
 * reading at {@link dev.reknit.runtime.lock.NamedLock}; a {@link dev.reknit.runtime.lock.LeaseStore} grants each
 * {@link dev.reknit.runtime.lock.Lease}.
 */
@NullMarked
package dev.reknit.runtime.lock;

import org.jspecify.annotations.NullMarked;
