/**
 * Reliability statistics. Start reading at {@link dev.reknit.runtime.reliability.Lifetimes}, the observations from
 * which an {@link dev.reknit.runtime.reliability.Estimate} is derived.
 */
@NullMarked
package dev.reknit.runtime.reliability;

import org.jspecify.annotations.NullMarked;
