/**
 * The state that each contender changes and rolls back. A class with a checkpointed method is woven together with its
 * nested classes and the types of its fields, so contenders share neither an outer class nor a state class. Start
 * reading at {@link dev.reknit.benchmarks.state.ReknitBook}.
 */
@NullMarked
package dev.reknit.benchmarks.state;

import org.jspecify.annotations.NullMarked;
