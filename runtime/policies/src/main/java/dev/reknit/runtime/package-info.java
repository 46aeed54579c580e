/**
 * The entry points of woven code, and the interface that every policy implements. Start reading at
 * {@link dev.reknit.runtime.Gate}, the constant that a woven method holds; then {@link dev.reknit.runtime.Run}, a call
 * that has left the fast path; then {@link dev.reknit.runtime.Policy}. This package imports no policy: the
 * {@link dev.reknit.runtime.PlanBuilder} finds them as services.
 */
@NullMarked
package dev.reknit.runtime;

import org.jspecify.annotations.NullMarked;
