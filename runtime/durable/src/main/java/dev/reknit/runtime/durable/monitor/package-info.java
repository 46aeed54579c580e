/**
 * Shows a store to JMX and to the console. Start reading at {@link dev.reknit.runtime.durable.monitor.StoreMonitor}.
 */
@NullMarked
package dev.reknit.runtime.durable.monitor;

import org.jspecify.annotations.NullMarked;
