/**
 * Objects that outlive their process: what {@link dev.reknit.Checkpointed} on a class means. Start reading at {@link
 * dev.reknit.runtime.durable.DurableGate}, the constant of such a class. This package has the API and the gates; the
 * implementation is in its subpackages, which are not exported.
 */
@NullMarked
package dev.reknit.runtime.durable;

import org.jspecify.annotations.NullMarked;
