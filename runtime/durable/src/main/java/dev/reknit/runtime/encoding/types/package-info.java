/**
 * Finds the serializer of a class, and matches stored classes to current ones. Start reading at
 * {@link dev.reknit.runtime.encoding.types.Serializers}.
 *
 * <ul>
 *   <li>Woven classes and other classes of the application: {@code SaveableSerializer}, {@code ConstantSerializer},
 *       {@code GeneratedSubclassSerializer}, {@code OwnerSerializer}, {@code RecordSerializer},
 *       {@code CopiedComponent}, {@code EnumSerializer}, {@code ArraySerializer}, {@code SaveableLock},
 *       {@code UnwovenParts}.
 *   <li>Library classes: {@code LibraryTypes} chooses between {@code FieldsSerializer} and {@code FormSerializer},
 *       which uses {@code FormWriter}, {@code FormOutput}, {@code FormReader}, {@code FormInput}, {@code SerialClass}
 *       and {@code Instances}. Classes with a codec: {@code Codecs}, {@code CodecSerializer}.
 *   <li>Classes that have changed: {@code ResolvedClass}, {@code FieldMapping}, {@code ChangedFields},
 *       {@code Conversion}.
 *   <li>Declared and generic types: {@code DeclaredTypes}, {@code ResolvedType}, {@code ElementTypes},
 *       {@code TypeArguments}, {@code Variable}.
 *   <li>Parts of {@code StateWriter}: {@code Numbers}, {@code CallNumbers}, {@code ObjectQueue}, {@code NumberQueue},
 *       {@code ReferencePath}. Parts of {@code StateReader}: {@code ReadContext}, {@code SupersededValues}.
 * </ul>
 */
@NullMarked
package dev.reknit.runtime.encoding.types;

import org.jspecify.annotations.NullMarked;
