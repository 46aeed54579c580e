/** Calls language models through Spring AI, with failover, limits and recording. Start reading at {@link ResilientChatModel}. */
@NullMarked
package dev.reknit.springai;

import org.jspecify.annotations.NullMarked;
