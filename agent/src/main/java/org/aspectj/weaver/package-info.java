/**
 * Replacements for AspectJ's classes in the agent's jar. Start reading at {@link org.aspectj.weaver.WeaverMessages}.
 */
@NullMarked
package org.aspectj.weaver;

import org.jspecify.annotations.NullMarked;
