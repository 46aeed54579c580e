/**
 * Objects in a store that several processes use at once. Start reading at
 * {@link dev.reknit.runtime.durable.shared.SharedHome}.
 */
@NullMarked
package dev.reknit.runtime.durable.shared;

import org.jspecify.annotations.NullMarked;
