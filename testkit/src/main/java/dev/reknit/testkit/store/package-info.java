/**
 * The contract tests for implementations of {@link dev.reknit.runtime.store.Store}. Start reading at
 * {@link dev.reknit.testkit.store.StoreContract}.
 */
@NullMarked
package dev.reknit.testkit.store;

import org.jspecify.annotations.NullMarked;
