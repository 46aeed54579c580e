package dev.reknit.runtime.event;

import java.time.Instant;

/**
 * An event, together with its time and the call in which it occurred.
 *
 * @param time the time of the event, according to the environment's clock
 * @param call a number that is shared by all events of one call and is unique within the process; 0 if the event
 *     belongs to no call. A call is numbered only when it publishes its first event, so the numbers do not indicate how
 *     many calls were made
 */
public record Occurrence(Event event, Instant time, long call) {}
