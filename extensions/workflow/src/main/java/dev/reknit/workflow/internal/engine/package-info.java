/**
 * Begins runs, claims those that are due, and gives them threads. Start reading at
 * {@link dev.reknit.workflow.internal.engine.Engine}.
 */
@NullMarked
package dev.reknit.workflow.internal.engine;

import org.jspecify.annotations.NullMarked;
