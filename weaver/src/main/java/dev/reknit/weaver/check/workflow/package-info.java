/**
 * Validates workflows and their steps.
 * Start reading at {@link dev.reknit.weaver.check.workflow.WorkflowCheck}.
 */
@NullMarked
package dev.reknit.weaver.check.workflow;

import org.jspecify.annotations.NullMarked;
