/**
 * Metrics for exporters: the {@code ft.*} meters of MicroProfile Fault Tolerance 4.1 and others in the same style.
 * Start reading at {@link dev.reknit.runtime.metrics.Metrics}, which lists the
 * {@link dev.reknit.runtime.metrics.Meter}s; {@link dev.reknit.runtime.metrics.Catalogue} defines their types; policies
 * count by {@link dev.reknit.runtime.metrics.MeterSet}, through one class for each policy.
 */
@NullMarked
package dev.reknit.runtime.metrics;

import org.jspecify.annotations.NullMarked;
