/**
 * Decides which calls share a limit or a lock. Start reading at {@link dev.reknit.runtime.scope.CallScope}; {@link
 * dev.reknit.runtime.scope.KeyedStates} bounds the memory for keys.
 */
@NullMarked
package dev.reknit.runtime.scope;

import org.jspecify.annotations.NullMarked;
