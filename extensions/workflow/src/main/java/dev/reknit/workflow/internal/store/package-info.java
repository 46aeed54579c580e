/**
 * The transactions that the writes of a run join, and the parser of a run's reason. The store's own types are
 * in the parent package. Start reading at {@link dev.reknit.workflow.internal.store.RunStore}.
 */
@NullMarked
package dev.reknit.workflow.internal.store;

import org.jspecify.annotations.NullMarked;
