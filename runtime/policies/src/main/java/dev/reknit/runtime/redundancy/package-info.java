/**
 * Implements {@link dev.reknit.Redundant}. For fields, start reading at
 * {@link dev.reknit.runtime.redundancy.RedundantField}, the constant that a woven class holds. {@code Group} receives
 * the calls, {@code PoolCall} and {@code Failover} handle the calls that need more than one attempt, and
 * {@code OutlierDetector} decides which instances may be called. For methods, start at {@code RecoveryBlock}.
 */
@NullMarked
package dev.reknit.runtime.redundancy;

import org.jspecify.annotations.NullMarked;
