/**
 * Executes the body of one run: replays its history, and records its further steps and waits. Start reading at
 * {@link dev.reknit.workflow.internal.execution.Execution}.
 */
@NullMarked
package dev.reknit.workflow.internal.execution;

import org.jspecify.annotations.NullMarked;
