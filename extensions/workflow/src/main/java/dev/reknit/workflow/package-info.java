/** Methods that finish after a crash. Start reading at {@link dev.reknit.workflow.Workflows}. */
@NullMarked
package dev.reknit.workflow;

import org.jspecify.annotations.NullMarked;
