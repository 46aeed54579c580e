/**
 * The binary encoding of an object graph. It names fields, can be read without the classes, and tolerates changes to
 * the classes. Start reading at {@link dev.reknit.runtime.encoding.StateWriter}. The weaver makes classes implement
 * {@link dev.reknit.runtime.encoding.Saveable}, so that they can be written.
 *
 * <p>The code is in subpackages, each of which uses only those before it in this list. This package has the released
 * classes, which must keep their names. Each belongs to one of the layers:
 *
 * <ol>
 *   <li>{@code stored}, bytes without classes: {@code GraphMerge}, {@code RecordSink}, {@code StateReadException}.
 *   <li>{@code serializer}, the base class of serializers.
 *   <li>{@code jdk}, the serializers of JDK types.
 *   <li>{@code types}, all other serializers, and their lookup: {@code StateWriter}, {@code StateReader},
 *       {@code StateTypes}, {@code ClassTable}, {@code Saveable}, {@code StateCodec}, {@code StateOwner},
 *       {@code StateOwners}, {@code ConstructorValues}, {@code LaterClasses}, {@code ParameterTypes}, {@code Settling}.
 *   <li>{@code write}: {@code GraphEncoding}, {@code CallEncoding}, {@code ObjectTable}, {@code Keys},
 *       {@code Elements}, {@code SecondLook}, {@code Audit}, {@code WrittenHash}.
 *   <li>{@code read}: {@code GraphDecoding}, {@code CallDecoding}, {@code CallShape}, {@code FieldNotes},
 *       {@code ValueCopier}.
 *   <li>{@code compare}: {@code StateTree}, {@code StateNode}, {@code StateChanges}, {@code StateHash},
 *       {@code StateImage}.
 * </ol>
 *
 * <p>Values contain other values, so {@code serializer} and {@code jdk} call back into {@code StateWriter},
 * {@code StateReader} and {@code ConstructorValues}. The subpackage {@code bytebuddy} has only an interface for woven
 * classes.
 */
@NullMarked
package dev.reknit.runtime.encoding;

import org.jspecify.annotations.NullMarked;
