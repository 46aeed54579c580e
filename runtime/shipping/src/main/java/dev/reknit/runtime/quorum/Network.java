package dev.reknit.runtime.quorum;

import java.util.function.Consumer;

/** The transport to the members. The protocol's only other inputs are a clock, a scheduler and random numbers. */
@FunctionalInterface
interface Network {
    /**
     * Sends a request without blocking.
     *
     * @param replies is called any number of times, on any thread
     */
    void send(String place, Request request, Consumer<Reply> replies);
}
