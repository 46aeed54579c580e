/**
 * Compares Reknit's workflows with DBOS Transact. Start reading at {@link dev.reknit.benchmarks.workflow.WorkflowsRun}.
 */
@NullMarked
package dev.reknit.benchmarks.workflow;

import org.jspecify.annotations.NullMarked;
