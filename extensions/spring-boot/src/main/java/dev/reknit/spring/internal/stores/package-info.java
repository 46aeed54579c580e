/**
 * Ties stores, durable beans and data sources to a context. Start reading at
 * {@link dev.reknit.spring.internal.stores.ContextLifecycle}.
 */
@NullMarked
package dev.reknit.spring.internal.stores;

import org.jspecify.annotations.NullMarked;
