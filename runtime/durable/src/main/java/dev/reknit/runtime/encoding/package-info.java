/**
 * The binary encoding of an object graph. It names fields, can be read without the classes, and tolerates changes to
 * the classes. Start reading at {@link dev.reknit.runtime.encoding.StateWriter}. The weaver makes classes implement
 * {@link dev.reknit.runtime.encoding.Saveable}, so that they can be written.
 */
@NullMarked
package dev.reknit.runtime.encoding;

import org.jspecify.annotations.NullMarked;
