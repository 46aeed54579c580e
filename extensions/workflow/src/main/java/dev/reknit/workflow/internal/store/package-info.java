/**
 * The interfaces of a store of runs, the transactions that the writes of a run join, and the parser of a run's reason.
 * The folder store and the types whose names are stored are in the parent package. Start reading at
 * {@link dev.reknit.workflow.internal.store.RunStore}.
 */
@NullMarked
package dev.reknit.workflow.internal.store;

import org.jspecify.annotations.NullMarked;
