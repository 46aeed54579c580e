/**
 * Maps each annotation to its check.
 * Start reading at {@link dev.reknit.weaver.check.registry.Checks}.
 */
@NullMarked
package dev.reknit.weaver.check.registry;

import org.jspecify.annotations.NullMarked;
