/**
 * Decides who may write to an open store, and when it is closing. It lies below the stores, and knows none of their
 * types. Start reading at {@link dev.reknit.runtime.store.lifecycle.StoreClosings}.
 */
@NullMarked
package dev.reknit.runtime.store.lifecycle;

import org.jspecify.annotations.NullMarked;
