/**
 * Interprets the records of a run, without executing its code. Start reading at
 * {@link dev.reknit.workflow.internal.history.Replay}.
 */
@NullMarked
package dev.reknit.workflow.internal.history;

import org.jspecify.annotations.NullMarked;
