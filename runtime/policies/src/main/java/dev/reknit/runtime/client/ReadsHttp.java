package dev.reknit.runtime.client;

/** Marks a classifier that treats a call as idempotent only if the call's HTTP method is known to be idempotent. */
public interface ReadsHttp {}
