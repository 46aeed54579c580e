/**
 * The life of durable objects and their stores: identity, recovery, release and deletion. It assembles the layers
 * below, and knows the optional features only as extensions and homes. Start reading at
 * {@link dev.reknit.runtime.durable.lifecycle.DurableObject}.
 */
@NullMarked
package dev.reknit.runtime.durable.lifecycle;

import org.jspecify.annotations.NullMarked;
