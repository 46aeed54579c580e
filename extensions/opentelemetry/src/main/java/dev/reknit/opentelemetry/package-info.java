/**
 * Exports the spans of attempts and workflows, events and metrics to OpenTelemetry. Start reading at
 * {@link dev.reknit.opentelemetry.ReknitTelemetry}.
 */
@NullMarked
package dev.reknit.opentelemetry;

import org.jspecify.annotations.NullMarked;
