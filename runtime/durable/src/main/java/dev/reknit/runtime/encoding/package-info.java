/**
 * The binary encoding of an object graph. It names fields, can be read without the classes, and tolerates changes to
 * the classes. Start reading at {@link dev.reknit.runtime.encoding.types.StateWriter}. The weaver makes classes
 * implement {@link dev.reknit.runtime.encoding.types.Saveable}, so that they can be written.
 *
 * <p>This package has the SPI, and an exception whose name is stored. The code is in subpackages, each of which uses
 * only those before it in this list:
 *
 * <ol>
 *   <li>{@code stored} reads and merges bytes without classes.
 *   <li>{@code serializer} has the base class of serializers, {@code jdk} those of JDK types, and {@code types} all
 *       others and their lookup. The three are one component, because values contain other values.
 *   <li>{@code write} encodes graphs and calls.
 *   <li>{@code read} decodes them.
 *   <li>{@code compare} hashes and compares states.
 * </ol>
 *
 * <p>The subpackage {@code bytebuddy} has only an interface for woven classes.
 *
 * <h2>Terms</h2>
 *
 * <p>These add to the {@linkplain dev.reknit.runtime.durable terms of durable objects}.
 *
 * <ul>
 *   <li>A <i>graph</i> is a root, usually a durable object, with the objects that it leads to. Each has an id, its
 *       <i>number</i>. While a graph is read, each also has a <i>slot</i>, its index in the reader's arrays.
 *   <li>An <i>entry</i> holds the stored bytes of one object, or of its changes.
 *   <li>An <i>edit</i> is a stored change of a collection or array. It consists of <i>splices</i>, each of which
 *       removes and inserts elements at one index.
 * </ul>
 */
@NullMarked
package dev.reknit.runtime.encoding;

import org.jspecify.annotations.NullMarked;
