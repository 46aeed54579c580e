package dev.reknit.runtime.quorum;

import java.util.function.Consumer;

/** The way to the members. With a clock, a scheduler and random numbers it is all that the protocol knows of the world. */
@FunctionalInterface
interface Network {
    /**
     * Sends a request, and does not wait.
     *
     * @param replies is called any number of times, on any thread
     */
    void send(String place, Request request, Consumer<Reply> replies);
}
