/**
 * Encodes arguments, results and exceptions for the payloads of records. Start reading at
 * {@link dev.reknit.workflow.internal.values.Values}.
 */
@NullMarked
package dev.reknit.workflow.internal.values;

import org.jspecify.annotations.NullMarked;
