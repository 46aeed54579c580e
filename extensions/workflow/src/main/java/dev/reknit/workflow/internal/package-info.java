/**
 * The entry points of workflows, the folder store, and the types whose names are stored. The subpackages
 * are the layers of {@code docs/contribute/internals/workflow-engine.md}. Start reading at
 * {@link dev.reknit.workflow.internal.Engines}.
 */
@NullMarked
package dev.reknit.workflow.internal;

import org.jspecify.annotations.NullMarked;
