/**
 * Rule files, which apply policies to code that cannot be annotated. Each rule pairs an AspectJ pointcut with the
 * policies for the methods that it selects. Start reading at {@link dev.reknit.weaver.rules.RuleFile}, then
 * {@link dev.reknit.weaver.rules.RuleBook}.
 */
@NullMarked
package dev.reknit.weaver.rules;

import org.jspecify.annotations.NullMarked;
