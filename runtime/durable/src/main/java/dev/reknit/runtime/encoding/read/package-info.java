/**
 * Creates objects from stored records, or fills existing ones, in an order that constructors and hash codes permit.
 * Start reading at {@link dev.reknit.runtime.encoding.read.ObjectLoader}.
 */
@NullMarked
package dev.reknit.runtime.encoding.read;

import org.jspecify.annotations.NullMarked;
