/**
 * The life of durable objects and their stores: identity, recovery, release and deletion. It assembles the parts of
 * the sibling packages.
 * Start reading at {@link dev.reknit.runtime.durable.lifecycle.Durables}.
 */
@NullMarked
package dev.reknit.runtime.durable.lifecycle;

import org.jspecify.annotations.NullMarked;
