/**
 * The durable objects of an environment, by store and by key. This is the only package that refers to all optional
 * features: it chooses the home of each class, and installs the extensions. Start reading at
 * {@link dev.reknit.runtime.durable.registry.Durables}.
 */
@NullMarked
package dev.reknit.runtime.durable.registry;

import org.jspecify.annotations.NullMarked;
