/** Tests of time; {@link dev.reknit.runtime.time.WatchTest} specifies the watch that enforces timeouts. */
package dev.reknit.runtime.time;
