package dev.reknit.runtime.client;

/** Marks a classifier under which a call is idempotent only if its HTTP method is known to be. */
public interface ReadsHttp {}
