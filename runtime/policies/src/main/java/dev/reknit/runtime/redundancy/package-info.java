/**
 * {@link dev.reknit.Redundant}. On a field: start reading at
 * {@link dev.reknit.runtime.redundancy.RedundantField}, the constant that a woven class holds;
 * {@code Group} takes the calls, {@code PoolCall} and {@code Failover} handle those that need more than one attempt, and
 * {@code OutlierDetector} decides which are fit. On a method: start at {@code RecoveryBlock}.
 */
@NullMarked
package dev.reknit.runtime.redundancy;

import org.jspecify.annotations.NullMarked;
