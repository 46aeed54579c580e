/** Tests workflows against crashes. Start reading at {@link dev.reknit.workflow.testing.WorkflowCrashes}. */
@NullMarked
package dev.reknit.workflow.testing;

import org.jspecify.annotations.NullMarked;
