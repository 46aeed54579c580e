/**
 * Validates the annotations of call policies and pools.
 * Start reading at {@link dev.reknit.weaver.check.policy.RetryCheck}.
 */
@NullMarked
package dev.reknit.weaver.check.policy;

import org.jspecify.annotations.NullMarked;
