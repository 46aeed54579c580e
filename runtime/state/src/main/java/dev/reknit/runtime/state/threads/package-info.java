/**
 * Infers which changes a failed call has made itself, so that its rollback keeps the writes of other threads.
 * Start reading at {@link dev.reknit.runtime.state.threads.ThreadWrites}.
 *
 * <p>The undo log and its scopes know only that interface. Three types of the root package also belong to this
 * subject: {@code UseLog} and {@code FieldWriters} have the barriers of woven code, and {@code InstanceLock} holds the
 * {@code WriteHistory} of an object. {@code ThreadTraits} has all traits and budgets on which the inference rests.
 *
 * <p>The evidence comes from {@code LockSections} for writes under a lock that was released, {@code FieldWriters} for
 * fields, {@code LastWrites} for keys and elements, {@code ArraySeparation} for arrays, and {@code CallUses} for copied
 * objects. {@code Separation} decides before anything is undone. {@code OwnedState} exempts the copies of classes
 * that declare {@code @OwnsState}.
 *
 * <p>This package reads the undo log, and adds no entry to it. It also uses {@code codecs}, {@code copy} and
 * {@code wrappers}.
 */
@NullMarked
package dev.reknit.runtime.state.threads;

import org.jspecify.annotations.NullMarked;
