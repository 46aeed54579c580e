/**
 * Objects that outlive their process: the meaning of {@link dev.reknit.Checkpointed} on a class. This package has the
 * API, the gates, and internal classes that were released here. The implementation is in layered subpackages, which are
 * not exported. Start reading at {@link dev.reknit.runtime.durable.DurableGate}.
 */
@NullMarked
package dev.reknit.runtime.durable;

import org.jspecify.annotations.NullMarked;
