/**
 * The serializers of JDK types. Start reading at {@link dev.reknit.runtime.encoding.jdk.BuiltIns}, which finds them.
 *
 * <p>To add a type, add an entry to the class of its family, and list it in
 * {@code docs/reference/durable-state.md}. The weaver asks {@code BuiltIns} which declared types it accepts.
 *
 * <ul>
 *   <li>Immutable values: {@code Values}, {@code TimeSerializers}, {@code PlatformValues}, {@code Comparators},
 *       {@code OtherValues}.
 *   <li>Other objects, such as {@code Date} and {@code Optional}: {@code HolderSerializers}, {@code Atomics},
 *       {@code Calendars}.
 *   <li>Collections: {@code MutableCollections}, {@code LinkedSerializers}, {@code Enums},
 *       {@code ImmutableCollectionSerializers}, {@code Views}, {@code BlockingQueues}.
 * </ul>
 *
 * <p>The stored name and the fields of an entry become part of the format. If they change, {@code LegacySerializer} has
 * to read the earlier ones.
 */
@NullMarked
package dev.reknit.runtime.encoding.jdk;

import org.jspecify.annotations.NullMarked;
