package dev.reknit.runtime.view;

/**
 * A snapshot of a rate limit.
 *
 * @param description the limit in words, and how much of it is used
 * @param accepted the number of permitted calls
 * @param rejected the number of rejected calls
 */
public record RateLimitView(String name, String description, long accepted, long rejected) {}
