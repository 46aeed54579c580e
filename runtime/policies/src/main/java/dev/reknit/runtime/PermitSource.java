package dev.reknit.runtime;

/**
 * Policy state that hands out permits, which must be returned.
 *
 * @hidden Internal; not part of the API.
 */
public interface PermitSource {
    /** Returns the number of outstanding permits. Exact while no call begins or ends. */
    int leased();
}
