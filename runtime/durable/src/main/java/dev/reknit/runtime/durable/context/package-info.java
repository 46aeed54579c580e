/**
 * The state that all layers share about one durable object and its store, and the interfaces through which optional
 * features follow their life cycles. Nothing here calls a higher layer, except through those interfaces. Start reading
 * at {@link dev.reknit.runtime.durable.context.ObjectContext}.
 */
@NullMarked
package dev.reknit.runtime.durable.context;

import org.jspecify.annotations.NullMarked;
