/**
 * Virtual time and mocks for an application's tests. Start reading at
 * {@link dev.reknit.workflow.internal.testing.EngineUnderTest}.
 */
@NullMarked
package dev.reknit.workflow.internal.testing;

import org.jspecify.annotations.NullMarked;
