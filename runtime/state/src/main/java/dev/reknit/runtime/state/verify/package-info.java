/**
 * Decides whether two states are equal, so that verification can check a rollback or a commit. Start reading at
 * {@link dev.reknit.runtime.state.verify.DeepCopy}. {@code RollbackTrial} makes that check for the testkit.
 *
 * <p>It reads objects by reflection, and must share no logic with the code that it checks. So it may use only the rules
 * that say which types and fields are state: {@code fields}, and {@code TypeRules} of {@code codecs}.
 */
@NullMarked
package dev.reknit.runtime.state.verify;

import org.jspecify.annotations.NullMarked;
