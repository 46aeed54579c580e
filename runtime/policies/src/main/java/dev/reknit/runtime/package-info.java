/**
 * The entry points of woven code, and the interface that every policy implements. Start reading at
 * {@link dev.reknit.runtime.Gate}, the constant that a woven method holds; then {@link dev.reknit.runtime.Run}, a call
 * that has left the fast path; then {@link dev.reknit.runtime.Policy}. This package imports no policy:
 * {@link dev.reknit.runtime.PolicyFactories} finds them by name.
 */
@NullMarked
package dev.reknit.runtime;

import org.jspecify.annotations.NullMarked;
