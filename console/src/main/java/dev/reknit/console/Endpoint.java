package dev.reknit.console;

/**
 * Supplies data to the pages. Called by several threads at once.
 *
 * @hidden Internal; not part of the API.
 */
@FunctionalInterface
public interface Endpoint {
    /**
     * Returns a value to send as JSON.
     *
     * @throws RequestException with a message for the user
     */
    Object get(Query query);
}
