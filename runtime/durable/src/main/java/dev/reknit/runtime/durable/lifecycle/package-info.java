/**
 * Manages the life cycle of durable objects and their stores: identity, recovery, release and deletion. This package
 * assembles the lower layers, and refers to optional features only through the extension and home interfaces. Start
 * reading at {@link dev.reknit.runtime.durable.lifecycle.DurableObject}.
 */
@NullMarked
package dev.reknit.runtime.durable.lifecycle;

import org.jspecify.annotations.NullMarked;
