package dev.reknit.runtime.view;

/**
 * A snapshot of a bulkhead.
 *
 * @param limit the maximum number of concurrent attempts
 * @param running the number of running attempts
 * @param waiting the number of waiting attempts
 * @param accepted the number of attempts that were granted a permit
 * @param rejected the number of attempts that were denied a permit
 */
public record BulkheadView(String name, int limit, int running, int waiting, long accepted, long rejected) {}
