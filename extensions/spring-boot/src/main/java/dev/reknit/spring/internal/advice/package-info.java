/**
 * Applies policies in Spring's proxies, and gives each attempt its transaction. Start reading at
 * {@link dev.reknit.spring.internal.advice.PolicyAdvisor}.
 */
@NullMarked
package dev.reknit.spring.internal.advice;

import org.jspecify.annotations.NullMarked;
