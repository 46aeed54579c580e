/**
 * The binary encoding of an object graph. It names fields, can be read without the classes, and tolerates changes to
 * the classes. Start reading at {@link dev.reknit.runtime.encoding.types.StateWriter}. The weaver makes classes implement
 * {@link dev.reknit.runtime.encoding.types.Saveable}, so that they can be written.
 *
 * <p>The code is in subpackages, each of which uses only those before it in this list. This package has further
 * classes, each of which belongs to one of the layers:
 *
 * <ol>
 *   <li>{@code stored}, bytes without classes: {@code GraphMerge}, {@code RecordSink}, {@code StateReadException}.
 *   <li>{@code serializer}, the base class of serializers.
 *   <li>{@code jdk}, the serializers of JDK types.
 *   <li>{@code types}, all other serializers, and their lookup: {@code StateWriter}, {@code StateReader},
 *       {@code StateTypes}, {@code ClassTable}, {@code Saveable}, {@code StateCodec}, {@code StateOwner},
 *       {@code StateOwners}, {@code ConstructorValues}, {@code LaterClasses}, {@code ParameterTypes}, {@code AfterRecoveryStep}.
 *   <li>{@code write}: {@code GraphEncoding}, {@code CallEncoding}, {@code ObjectTable}, {@code Keys},
 *       {@code Elements}, {@code EncodingVerifier}, {@code ReflectiveWriteScan}, {@code WrittenHash}.
 *   <li>{@code read}: {@code GraphDecoding}, {@code CallDecoding}, {@code CallShape}, {@code FieldNotes},
 *       {@code ValueCopier}.
 *   <li>{@code compare}: {@code StateTree}, {@code StateNode}, {@code StateChanges}, {@code StateHash},
 *       {@code StateImage}.
 * </ol>
 *
 * <p>Values contain other values, so {@code serializer} and {@code jdk} call back into {@code StateWriter},
 * {@code StateReader} and {@code ConstructorValues}. The subpackage {@code bytebuddy} has only an interface for woven
 * classes.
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
