/**
 * Classes that JUnit and IDEs look up; not part of the API. Start reading at
 * {@link dev.reknit.spring.internal.AgentSessionListener}.
 */
@NullMarked
package dev.reknit.spring.internal;

import org.jspecify.annotations.NullMarked;
