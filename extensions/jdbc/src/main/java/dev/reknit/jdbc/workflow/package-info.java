/**
 * The workflow runs of a shared store. Start reading at {@link dev.reknit.jdbc.workflow.PostgresRunStore}.
 */
@NullMarked
package dev.reknit.jdbc.workflow;

import org.jspecify.annotations.NullMarked;
