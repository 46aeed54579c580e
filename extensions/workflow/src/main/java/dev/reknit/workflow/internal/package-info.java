/** The workflow engine and its stores. Start reading at {@link dev.reknit.workflow.internal.Engines}. */
@NullMarked
package dev.reknit.workflow.internal;

import org.jspecify.annotations.NullMarked;
