/**
 * What an operator sees of the runs in a store. Start reading at
 * {@link dev.reknit.workflow.internal.operator.RunViews}.
 */
@NullMarked
package dev.reknit.workflow.internal.operator;

import org.jspecify.annotations.NullMarked;
