/**
 * The base class of all serializers, and the serializers for data that fits no current class or field. Start reading at
 * {@link dev.reknit.runtime.encoding.serializer.Serializer}.
 */
@NullMarked
package dev.reknit.runtime.encoding.serializer;

import org.jspecify.annotations.NullMarked;
