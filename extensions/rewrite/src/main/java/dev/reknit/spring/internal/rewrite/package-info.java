/**
 * The steps of the migration recipes that need types, or the whole build. OpenRewrite loads them by the names in {@code
 * META-INF/rewrite}; an application never does. Start reading at {@link MarkDifferences} and {@link MigrateBuild}.
 */
@NullMarked
package dev.reknit.spring.internal.rewrite;

import org.jspecify.annotations.NullMarked;
