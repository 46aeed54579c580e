/** Services for JUnit; not part of the API. Start reading at {@link dev.reknit.testkit.internal.AgentSessionListener}. */
@NullMarked
package dev.reknit.testkit.internal;

import org.jspecify.annotations.NullMarked;
