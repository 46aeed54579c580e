/**
 * The collections that woven code creates in place of the JDK's. They behave the same, but log their own changes while
 * a checkpointed call runs. Start reading at {@link dev.reknit.runtime.state.collections.TrackedHashMap}.
 *
 * <p>They are subclasses, because a wrapper is not a {@code HashMap}, and weaving the call sites would miss iterators
 * and views. The order of a {@code LinkedHashMap}, {@code LinkedHashSet} or {@code PriorityQueue} cannot be restored
 * through its methods, so these subclasses have their own data structures.
 *
 * <p>The package {@link dev.reknit.runtime.state} defines the terms, such as scope, change tracker and mark.
 */
@NullMarked
package dev.reknit.runtime.state.collections;

import org.jspecify.annotations.NullMarked;
