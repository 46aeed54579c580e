/**
 * Two-phase commit for {@link dev.reknit.Atomic} calls, across the stores of durable objects and other resources that
 * can prepare. Start reading at {@link dev.reknit.runtime.atomic.AtomicUnit}.
 */
@NullMarked
package dev.reknit.runtime.atomic;

import org.jspecify.annotations.NullMarked;
