/**
 * Starts and stops the delivery of outbox messages with the life cycle of their objects. Start reading at
 * {@link dev.reknit.runtime.durable.outbox.OutboxExtension}.
 */
@NullMarked
package dev.reknit.runtime.durable.outbox;

import org.jspecify.annotations.NullMarked;
