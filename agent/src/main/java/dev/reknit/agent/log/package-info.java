/**
 * Passes events to the log of the application in which they occurred. Start reading at
 * {@link dev.reknit.agent.log.ApplicationLog}; {@link dev.reknit.agent.log.WeaveLog} holds events back until that log
 * exists.
 */
@NullMarked
package dev.reknit.agent.log;

import org.jspecify.annotations.NullMarked;
